# Entry point: puts the release from tasks/build_release.yml or a given older one in use, and restarts the programs one by one.
# `site` uses tasks/replace_in_turn.yml instead.
- name: Restart the services with the release
  rabbitry.stack.rollout:
    owner: "{{ __celery_app_owner }}"
    home: "{{ celery_app_home }}"
    release: "{{ __celery_app_wanted_pair.release }}"
    venv: "{{ __celery_app_wanted_pair.venv }}"
    part: "{{ __celery_app_part | default('workers') }}"
    by: "{{ __celery_app_by | default(celery_app_pair | ternary('rollback', 'deploy')) }}"
    later: "{{ celery_app_later }}"
    run: "{{ celery_app_run }}"
    module: "{{ celery_app_module }}"
    user: "{{ celery_app_user }}"
    environment_file: "{{ __celery_app_environment_file }}"
    deadline: "{{ celery_app_deploy_deadline }}"
    outcomes: "{{ celery_app_task_outcomes }}"
    smoke_tasks: "{{ celery_app_smoke_tasks if __celery_app_has_last_workers else [] }}"
    despite_failures: "{{ celery_app_despite_failures }}"
    keep: "{{ celery_app_keep_releases }}"
  register: __celery_app_rollout
