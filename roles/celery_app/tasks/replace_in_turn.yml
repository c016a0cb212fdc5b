# Entry point: puts the release from tasks/build_for_site.yml in use and replaces the workers one by one, when this host's turn
# comes. After a failure there is no rollback: the next run continues.
- name: Programs of this host run the new release
  ansible.builtin.import_tasks: replace_programs.yml
  vars:
    __celery_app_by: up
    # A release that is kept was not built.
    __celery_app_wanted_pair: "{{ __celery_app_prepared[celery_app_home].pair | default({'release': '', 'venv': ''}) }}"
