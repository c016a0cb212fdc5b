# Follows replace_workers.yml for `deploy` and `rollback`, with the same variables.
- name: Beat and Flower
  hosts: >-
    {{ 'scheduler:dashboard' | rabbitry.stack.known_groups(groups, rabbitry_among | default(''),
    '!workers' if (groups | rabbitry.stack.host_order).part == 'all' else '') }}
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    rabbitry_replaced: others
    rabbitry_is_last: false
  tasks:
    - name: Replace beat and Flower
      ansible.builtin.include_tasks: "{{ '../tasks/replace_or_stop.yml' if wiring_goes_back else '../tasks/replace_programs.yml' }}"
      loop: "{{ wiring_replaced_apps }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
