# Runs the role celery_beat on hosts of the group `scheduler`.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: scheduler

- name: Beat
  hosts: scheduler:&rabbitry_stale:!rabbitry_without_celery_beat:!rabbitry_in_turn
  gather_facts: false
  become: true
  vars:
    # All services start at the same time, and steps/wait_until_ready.yml waits for them.
    service_wait: false
  tasks:
    - name: Run the beat of each application
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_beat
        # Preflight has checked its variables.
        rolespec_validate: false
      loop: "{{ rabbitry_plan.apps }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        wiring_app: "{{ rabbitry_each_app }}"
