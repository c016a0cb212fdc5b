# Starts Flower without waiting. Where several hosts run the application already, steps/replace_host_by_host.yml does that.
- name: Run the Flower of each application
  ansible.builtin.include_role:
    name: rabbitry.stack.flower
    tasks_from: services
  loop: "{{ wiring_released_apps }}"
  loop_control:
    loop_var: rabbitry_each_app
    label: "{{ rabbitry_each_app.label }}"
  vars:
    service_wait: false
    wiring_app: "{{ rabbitry_each_app }}"
  when: "'flower' in ansible_facts.rabbitry.roles and 'rabbitry_in_turn' not in group_names"
