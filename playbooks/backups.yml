# Runs the role backup on the host of the first broker, and on the hosts of the applications for their data directories.
# The inventory comes first, so that the first backup has it; it may have changed although nothing on this host has to.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
  vars: {rabbitry_part: backups}

- name: Inventory for backups
  hosts: brokers:backends
  gather_facts: false
  become: true
  tasks:
    - name: Give the host the inventory and the passwords
      ansible.builtin.include_role:
        name: rabbitry.stack.backup
        tasks_from: controller_files
      vars:
        backup_controller_files: "{{ wiring_controller_files }}"
      when: rabbitry_plan.backup.enabled and stack_backup.key is defined

- name: Backups
  hosts: brokers:backends:workers:scheduler:dashboard:&rabbitry_stale
  gather_facts: false
  become: true
  vars:
    # All services start at the same time, and steps/wait_until_ready.yml waits for them.
    service_wait: false
  tasks:
    - name: Make a backup each day
      ansible.builtin.include_role:
        name: rabbitry.stack.backup
      when: rabbitry_plan.backup.enabled
