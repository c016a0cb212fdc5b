# Runs the role watch on every host where somebody is told of troubles, and the role monitoring where the group of that name
# is. Both read what was written with the model, so that comes before.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: watch

- name: Watcher
  hosts: rabbitry_stale
  gather_facts: false
  become: true
  vars:
    # All services start at the same time, and steps/wait_until_ready.yml waits for them.
    service_wait: false
  tasks:
    - name: Run the watcher
      ansible.builtin.include_role:
        name: rabbitry.stack.watch
      when: stack_watch

    - name: Run Prometheus
      ansible.builtin.include_role:
        name: rabbitry.stack.monitoring
      when: rabbitry_plan.monitoring.enabled
