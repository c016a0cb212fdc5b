# A deployment skips the first two tasks: preflight has refused it if more than the source was changed.
# An application that is kept gets only its configuration: its source is not read, and its release stays.
- name: System packages are installed
  ansible.builtin.import_tasks: packages.yml
  when: not (__celery_app_is_deployment or __celery_app_has_packages | default(false))

- name: Application has its account, directories and configuration
  ansible.builtin.import_tasks: files.yml
  # The report of its build may have brought a deployment other settings.
  when: not __celery_app_is_deployment or __celery_app_has_new_settings | default(false)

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
    uv_lock: "{{ lookup('ansible.builtin.file', 'locks/uv.txt') }}"
    ca_file: "{{ celery_app_ca_file }}"
    index: "{{ celery_app_index }}"
    switch: false
    keep: "{{ celery_app_keep_releases }}"
  register: __celery_app_venv
  when: not __celery_app_kept | default(false)

- name: Release is tested and put in use
  ansible.builtin.import_tasks: use_release.yml
  when: __celery_app_is_tried
