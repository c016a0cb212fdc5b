# All that a host gets for an application before its code. An entry without `when` is always there.
- name: Application has its account, directories and configuration
  vars:
    __celery_app_directories:
      - {path: "{{ __celery_app_data_dir }}", mode: "0750", user: "{{ celery_app_user }}", group: "{{ celery_app_group }}"}
      - {path: "{{ celery_app_home }}", mode: "0755", user: root, group: root}
      - {path: "{{ celery_app_home }}/lib", mode: "0755", user: root, group: root}
      - {path: "{{ celery_app_home }}/venvs", mode: "0755", user: root, group: root}
      - {path: "{{ celery_app_home }}/releases", mode: "0755", user: root, group: root}
      - {path: "{{ __celery_app_layout.configuration }}", mode: "0755", user: root, group: root}
    __celery_app_files:
      # Settings may carry passwords of the user's own.
      - path: "{{ celery_app_home }}/lib/stack_settings.json"
        template: lib/stack_settings.json.j2
        mode: "0640"
        group: "{{ celery_app_group }}"
      # Programs read it again for each connection.
      - path: "{{ celery_app_trusted_ca_file }}"
        content: "{{ celery_app_trusted_ca }}"
        mode: "0644"
        when: "{{ celery_app_trusted_ca_file is truthy }}"
    __celery_app_account:
      name: "{{ celery_app_user }}"
      group: "{{ celery_app_group }}"
      groups: "{{ celery_app_user_groups }}"
      home: "{{ celery_app_home }}"
      shell: /usr/sbin/nologin
      comment: "Celery application{{ ' ' ~ celery_app_name if celery_app_name else '' }}"
  rabbitry.stack.place:
    owner: "{{ __celery_app_owner }}"
    # On macOS the application runs as the user who set it up.
    groups: "{{ [] if __celery_app_layout.user else [{'name': celery_app_group}] }}"
    users: "{{ [] if __celery_app_layout.user else [__celery_app_account] }}"
    directories: "{{ __celery_app_directories + celery_app_directories | rabbitry.stack.own_directories(celery_app_user, celery_app_group) }}"
    # The library is the role's files/lib/*.py. It goes to HOME/lib, with the mode 0644.
    files: "{{ celery_app_home | rabbitry.stack.celery_library + __celery_app_files | rabbitry.stack.resolved }}"
    secret_files:
      - path: "{{ __celery_app_environment_file }}"
        content: "{{ lookup('ansible.builtin.template', 'etc/rabbitry/celery.env.j2') }}"
        mode: "0640"
        user: root
        group: "{{ celery_app_group }}"
    trees:
      # Whoever ran a command by hand, the files are the application's; what else they are is its own business.
      - path: "{{ __celery_app_data_dir }}"
        user: "{{ celery_app_user }}"
        group: "{{ celery_app_group }}"
        directory_mode: "0755"
        file_mode: "0755"
        guarded: false
        user_data: true
      # Programs belong to root, and everybody may read them. No service can write there.
      - path: "{{ celery_app_home }}/lib"
        <<: &programs {user: root, group: root, directory_mode: "0755", file_mode: "0755", guarded: false}
        directory_least: "0755"
        file_least: "0644"
      - path: "{{ celery_app_home }}/venvs"
        <<: *programs
        directory_least: "0755"
        file_least: "0644"
      # What is closed in a release is for root and the application alone. On a Mac all users have one group.
      - path: "{{ celery_app_home }}/releases"
        <<: *programs
        also: ["root:{{ celery_app_group }}"]
        directory_least: "{{ '0700' if __celery_app_layout.user else '0750' }}"
        file_least: "{{ '0600' if __celery_app_layout.user else '0640' }}"
