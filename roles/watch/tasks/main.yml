- name: Watcher is running
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: watch

    # Any host may have to send an alert. Other systems than Debian's have no package that is sure to be there.
    service_packages:
      when: "{{ watch_notify | select('match', 'apprise:') | list | length > 0 and ansible_facts.os_family | default('') == 'Debian' }}"
      names: [apprise]

    service_place:
      directories:
        - path: "{{ __watch_layout.state }}/watch"
          mode: "0700"
          user: "{{ __watch_user }}"
          group: "{{ __watch_group }}"
          data: true
      files:
        - path: &program "{{ __watch_layout.libexec }}/stack-watch"
          content: "{{ 'watch.service' | rabbitry.stack.packed_program }}"
      secret_files:
        - path: &settings "{{ __watch_layout.configuration }}/watch.json"
          content: "{{ __watch_settings | to_json(sort_keys=true) }}"
          mode: "0600"
          user: "{{ __watch_user }}"
          group: "{{ __watch_group }}"

    service_definitions:
      - name: stack-watch
        description: Watcher of this host's services
        command: ["{{ watch_python }}", -S, *program]
        user: "{{ __watch_user }}"
        group: "{{ __watch_group }}"
        umask: "0077"
        runtime_dirs: [stack-watch]
        stop_timeout: 5
        ready:
          file: "{{ __watch_layout.run }}/stack-watch/ready"
          timeout: 60
        fresh: 90
        # With `User=root` and its sandbox, systemd takes away the right to act as a service's account.
        unit_options: {Service: [User=]}
        watch: [*settings, *program]
