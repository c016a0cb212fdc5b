# Runs the role backup on the host of the first broker, and on the hosts of the applications for their data directories.
# The inventory comes first, so that the first backup has it; it may have changed although nothing on this host has to.
- name: Set the daily backup up
  when: rabbitry_plan.backup.enabled
  block:
    - name: Give the host the inventory and the passwords
      ansible.builtin.include_role:
        name: rabbitry.stack.backup
        tasks_from: controller_files
      vars:
        backup_controller_files: "{{ wiring_controller_files }}"
      when: stack_backup.key is defined and group_names | intersect(['brokers', 'backends']) | length > 0

    - name: Make a backup each day
      ansible.builtin.include_role:
        name: rabbitry.stack.backup
      vars:
        service_wait: false
      when: "'rabbitry_starting' in group_names"
