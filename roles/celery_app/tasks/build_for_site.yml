# Entry point for `site`: builds the release before the servers are changed, so that nothing is changed for a release that
# cannot be imported. If the release has commands, tasks/run_release_commands.yml runs them later and puts it in use.
- name: Application is built before the servers
  ansible.builtin.import_tasks: set_up.yml
  vars:
    __celery_app_commands: []
    __celery_app_switch: "{{ celery_app_release_commands | length == 0 and __celery_app_switches_at_once }}"

- name: Store the result of the build
  ansible.builtin.set_fact:
    __celery_app_prepared: "{{ __celery_app_prepared | default({}) | combine({celery_app_home: __celery_app_build}) }}"
  vars:
    __celery_app_build:
      built: "{{ __celery_app_built }}"
      pair: "{{ {'release': '', 'venv': ''} if __celery_app_has_no_digest else __celery_app_new_pair }}"
  when:
    - not __celery_app_kept | default(false)
    - celery_app_release_commands | length > 0 or not __celery_app_switches_at_once
