# Runs the role celery_worker on hosts of the group `workers`. If workers run on several hosts already,
# steps/replace_host_by_host.yml replaces them instead.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: workers

- name: Workers
  hosts: workers:&rabbitry_stale:!rabbitry_without_celery_worker:!rabbitry_in_turn
  gather_facts: false
  become: true
  vars:
    # All services start at the same time, and steps/wait_until_ready.yml waits for them.
    service_wait: false
  tasks:
    - name: Run the workers of each application
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_worker
        # Preflight has checked its variables.
        rolespec_validate: false
      loop: "{{ rabbitry_plan.apps }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        wiring_app: "{{ rabbitry_each_app }}"
