# Entry point for `deploy`: takes the steps of main.yml while the old release runs. replace_programs.yml puts the new one in use.
# Preflight has refused the deployment if more than the source was changed, so the host has its packages and its configuration.
#   writes_settings: the report of an earlier build has changed the application's settings.
#   reads_source: false writes only these settings, as on the way back.
#   stands_in: as in release.yml.
- name: Write the new configuration
  ansible.builtin.import_tasks: files.yml
  when: celery_app_build_release_arguments.writes_settings

- name: Fetch the source
  ansible.builtin.import_tasks: source.yml
  when: celery_app_build_release_arguments.reads_source

- name: Build the virtual environment
  ansible.builtin.import_tasks: venv.yml
  when: celery_app_build_release_arguments.reads_source

- name: Build and import the release, and run its commands
  ansible.builtin.import_tasks: release.yml
  vars:
    celery_app_release_arguments:
      source: "{{ __celery_app_fetched }}"
      venv: "{{ __celery_app_venv.path }}"
      commands: "{{ celery_app_release_commands }}"
      switch: false
      again: true
      stands_in: "{{ celery_app_build_release_arguments.stands_in }}"
  when: celery_app_build_release_arguments.reads_source
