# Entry point for `site`: runs the commands of the release from build_for_site.yml, when broker and backend run, and puts it in use.
#   in_turn: as in build_for_site.yml.
#   repairs: as in release.yml.
#   stands_in: as in release.yml.
- name: Commands of the release have run before it is used
  ansible.builtin.import_tasks: release.yml
  vars:
    celery_app_release_arguments:
      source: "{{ __celery_app_prepared[celery_app_home].source }}"
      venv: "{{ __celery_app_prepared[celery_app_home].venv }}"
      commands: "{{ celery_app_release_commands }}"
      switch: "{{ __celery_app_has_no_digest or not celery_app_run_release_commands_arguments.in_turn }}"
      repairs: "{{ celery_app_run_release_commands_arguments.repairs }}"
      stands_in: "{{ celery_app_run_release_commands_arguments.stands_in }}"
