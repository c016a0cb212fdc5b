# Starts the workers without waiting. Where workers run already, steps/replace_host_by_host.yml does that.
- name: Run the workers of each application
  ansible.builtin.include_role:
    name: rabbitry.stack.celery_worker
    tasks_from: services
  loop: "{{ wiring_released_apps }}"
  loop_control:
    loop_var: rabbitry_each_app
    label: "{{ rabbitry_each_app.label }}"
  vars:
    service_wait: false
    wiring_app: "{{ rabbitry_each_app }}"
  when: "'celery_worker' in ansible_facts.rabbitry.roles and 'rabbitry_in_turn' not in group_names"
