# The steps of a release. A file NAME.yml of this folder lists its arguments at its top, and gets them as `celery_app_NAME_arguments`.

# An application keeps the defaults that it was set up with.
- name: Read how the application was set up
  rabbitry.stack.installed_applications:
  register: __celery_app_installed

- name: Install the system packages
  ansible.builtin.import_tasks: packages.yml

- name: Create the account, the directories and the configuration
  ansible.builtin.import_tasks: files.yml

- name: Fetch the source
  ansible.builtin.import_tasks: source.yml

- name: Build the virtual environment
  ansible.builtin.import_tasks: venv.yml

- name: Build and import the release, run its commands, and put it in use
  ansible.builtin.import_tasks: release.yml
  vars:
    celery_app_release_arguments:
      source: "{{ __celery_app_fetched }}"
      venv: "{{ __celery_app_venv.path }}"
      commands: "{{ celery_app_release_commands }}"
      switch: true

# A release has these facts in its own note. Check mode imports nothing, so it expects the report of the last run.
- name: Record the module and the settings of existing code, for the roles that run it
  rabbitry.stack.place:
    owner: "{{ __celery_app_owner }}"
    secret_files:
      - path: "{{ celery_app_home }}/existing.json"
        content: "{{ {'module': celery_app_module, 'report': __celery_app_release.report or __celery_app_earlier_report} | to_json(sort_keys=true) }}"
        mode: "0600"
  vars:
    __celery_app_earlier_report: "{{ __celery_app_installed.applications[celery_app_name].report | default({}) }}"
  when: celery_app_source is match('existing:')
