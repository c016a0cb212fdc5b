# Entry point: puts the release that was built, or `celery_app_pair`, in use, restarts the programs one by one, and sets
# `__celery_app_rollout` to the result.
#   by: the command that does it: `deploy`, `rollback` or `up`.
#   part: `workers`, `others` for beat and Flower, or `all`.
#   is_last: no old worker is left after this host's, so it sends the smoke tasks.
- name: Restart the services with the release
  vars:
    # `up` builds several applications, and none whose release it keeps.
    __celery_app_wanted_pair: >-
      {{ __celery_app_prepared[celery_app_home].pair | default(__celery_app_no_pair) if celery_app_replace_programs_arguments.by == 'up'
        else __celery_app_new_pair if celery_app_replace_programs_arguments.by == 'deploy' else celery_app_pair or __celery_app_no_pair }}
  rabbitry.stack.rollout:
    owner: "{{ __celery_app_owner }}"
    home: "{{ celery_app_home }}"
    release: "{{ __celery_app_wanted_pair.release }}"
    venv: "{{ __celery_app_wanted_pair.venv }}"
    part: "{{ celery_app_replace_programs_arguments.part }}"
    by: "{{ celery_app_replace_programs_arguments.by }}"
    later: "{{ celery_app_later }}"
    run: "{{ celery_app_run }}"
    module: "{{ celery_app_module }}"
    user: "{{ celery_app_user }}"
    environment_file: "{{ __celery_app_environment_file }}"
    deadline: "{{ celery_app_deploy_deadline }}"
    outcomes: "{{ celery_app_task_outcomes }}"
    smoke_tasks: "{{ celery_app_smoke_tasks if celery_app_replace_programs_arguments.is_last else [] }}"
    despite_failures: "{{ celery_app_despite_failures }}"
    keep: "{{ celery_app_keep_releases }}"
  register: __celery_app_rollout
