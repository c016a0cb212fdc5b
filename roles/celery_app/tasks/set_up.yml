# A deployment skips the first two tasks: preflight has refused it if more than the source was changed.
# An application that is kept gets only its configuration: its source is not read, and its release stays.
- name: System packages are installed
  ansible.builtin.import_tasks: packages.yml
  when: not (__celery_app_again or __celery_app_has_packages | default(false))

- name: Application has its account, directories and configuration
  rabbitry.stack.place:
    owner: "{{ __celery_app_owner }}"
    # On macOS the application runs as the user who set it up.
    groups: "{{ [] if __celery_app_layout.user else [{'name': celery_app_group}] }}"
    users: "{{ [] if __celery_app_layout.user else [__celery_app_account] }}"
    directories: "{{ __celery_app_directories + celery_app_directories | rabbitry.stack.own_directories(celery_app_user, celery_app_group) }}"
    files: "{{ __celery_app_files }}"
    secret_files:
      - path: "{{ __celery_app_environment_file }}"
        content: "{{ __celery_app_environment_text }}"
        mode: "0640"
        user: root
        group: "{{ celery_app_group }}"
    # Once the servers are changed, only the new variables have their addresses.
    provisional: "{{ celery_app_home if __celery_app_before_servers | default(false) and __celery_app_is_tried else '' }}"
    trees:
      # Whoever ran a command by hand, the files are the application's; what else they are is its own business.
      - path: "{{ __celery_app_data }}"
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
  vars:
    __celery_app_account:
      name: "{{ celery_app_user }}"
      group: "{{ celery_app_group }}"
      groups: "{{ celery_app_user_groups }}"
      home: "{{ celery_app_home }}"
      shell: /usr/sbin/nologin
      comment: "Celery application{{ ' ' ~ celery_app_name if celery_app_name else '' }}"
    __celery_app_directories:
      - {path: "{{ __celery_app_data }}", mode: "0750", user: "{{ celery_app_user }}", group: "{{ celery_app_group }}"}
      - {path: "{{ celery_app_home }}", mode: "0755", user: root, group: root}
      - {path: "{{ celery_app_home }}/lib", mode: "0755", user: root, group: root}
      - {path: "{{ celery_app_home }}/venvs", mode: "0755", user: root, group: root}
      - {path: "{{ celery_app_home }}/releases", mode: "0755", user: root, group: root}
      - {path: "{{ __celery_app_layout.configuration }}", mode: "0755", user: root, group: root}
  # The report of its build may have brought a deployment other settings.
  when: not __celery_app_again or __celery_app_has_new_settings | default(false)

- name: Source is fetched
  ansible.builtin.import_tasks: source.yml
  when: not __celery_app_kept | default(false)

# The new virtual environment is put in use below, after the release was tested with it.
- name: Virtual environment has the packages of the lock file
  rabbitry.stack.venv:
    owner: "{{ __celery_app_owner }}"
    home: "{{ celery_app_home }}"
    lock: "{{ __celery_app_lock }}"
    own_lock: "{{ __celery_app_fetched.lock }}"
    requirements: "{{ __celery_app_fetched.wanted }}"
    leading: "{{ __celery_app_fetched.leading }}"
    package: "{{ __celery_app_fetched.package }}"
    package_digest: "{{ __celery_app_fetched.identity }}"
    files: "{{ __celery_app_fetched.files }}"
    use: "{{ celery_app_venv }}"
    python: "{{ celery_app_python }}"
    wish: "{{ __celery_app_fetched.wish }}"
    mirror: "{{ celery_app_python_mirror }}"
    uv: "{{ celery_app_uv }}"
    uv_lock: "{{ __celery_app_uv_lock }}"
    ca_file: "{{ celery_app_ca_file }}"
    index: "{{ celery_app_index }}"
    switch: false
    keep: "{{ celery_app_keep_releases }}"
  register: __celery_app_venv
  when: not __celery_app_kept | default(false)

- name: Release is tested and put in use
  ansible.builtin.import_tasks: use_release.yml
  when: __celery_app_is_tried
