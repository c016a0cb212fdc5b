# Runs the role flower on hosts of the group `dashboard`.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: dashboard

- name: Flower
  hosts: dashboard:&rabbitry_stale:!rabbitry_without_flower:!rabbitry_in_turn
  gather_facts: false
  become: true
  vars:
    # All services start at the same time, and steps/wait_until_ready.yml waits for them.
    service_wait: false
  tasks:
    - name: Run the Flower of each application
      ansible.builtin.include_role:
        name: rabbitry.stack.flower
        # Preflight has checked its variables.
        rolespec_validate: false
      loop: "{{ rabbitry_plan.apps }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        wiring_app: "{{ rabbitry_each_app }}"
