# Entry point: saves what the trial import has found in the release `celery_app_pair`, or in the one before this run, so that
# the plan fits that release again.
- name: Plan has the settings of the earlier release
  rabbitry.stack.release:
    owner: "{{ __celery_app_owner }}"
    home: "{{ celery_app_home }}"
    report_of: "{{ celery_app_pair.release | default('') }}"
    run: "{{ celery_app_run }}"
    facts: "{{ celery_app_facts }}"
