# Entry point for `site`: puts the release from build_for_site.yml in use and replaces the workers one by one, when this host's
# turn comes. After a failure there is no rollback: the next run continues.
- name: Programs of this host run the new release
  ansible.builtin.import_tasks: replace_programs.yml
  vars:
    celery_app_replace_programs_arguments:
      by: up
      part: workers
      # A release that is kept was not built.
      pair: "{{ __celery_app_prepared[celery_app_home].pair | default(__celery_app_no_pair) }}"
