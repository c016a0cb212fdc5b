# Entry point: gives the host `backup_controller_files`, encrypted, for its next backups. Without a key it gets nothing.
- name: Keep the inventory and the passwords for the backups
  when: backup_enabled | bool and backup_key | length > 0 and not backup_only_data | bool
  block:
    - name: Install age
      rabbitry.stack.packages:
        owner: backup
        names: [age]

    - name: Create the directory for the inventory
      rabbitry.stack.place:
        owner: backup
        directories: ["{{ __backup_state_directory }}"]

    - name: Encrypt the inventory and the passwords for the backups
      rabbitry.stack.backup_inventory:
        directory: "{{ __backup_state_directory.path }}"
        content: "{{ backup_controller_files }}"
        recipient: "{{ __backup_recipient }}"
