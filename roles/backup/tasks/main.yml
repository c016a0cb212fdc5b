- name: The service for backups is {{ backup_enabled | bool | ternary('running', 'gone') }}
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: backup

    service_packages:
      when: "{{ backup_enabled | bool and backup_key is truthy }}"
      names: [age]

    service_place:
      when: "{{ backup_enabled | bool }}"
      directories: ["{{ __backup_state_directory }}"]
      files:
        - path: &program "{{ __backup_layout.libexec }}/rabbitry_backup.py"
          content: "{{ 'backup.service' | rabbitry.stack.packed_program }}"
      secret_files:
        - path: &settings "{{ __backup_layout.configuration }}/backup.json"
          template: etc/rabbitry/backup.json.j2
          mode: "0600"
          user: "{{ __backup_user }}"
          group: "{{ __backup_group }}"
        # It has the public key, so the host cannot open its own backups.
        - path: "{{ __backup_key_file }}"
          content: "{{ __backup_recipient }}\n"
          mode: "0600"
          user: "{{ __backup_user }}"
          group: "{{ __backup_group }}"

    service_definitions:
      - name: stack-backup
        description: A backup of the servers each day
        command: ["{{ backup_python }}", -S, *program, *settings]
        user: "{{ __backup_user }}"
        group: "{{ __backup_group }}"
        # A failed backup ends the program, which tries again after that.
        restart_delay: 600
        umask: "0077"
        # Files of an application are read as its account; systemd 257 takes this right from root in a sandbox.
        unit_options: {Service: [AmbientCapabilities=CAP_SETUID]}
        wait_for: "{{ backup_wait_for }}"
        watch: [*program, *settings]
        when: "{{ backup_enabled | bool }}"
