# Entry point: builds a release while the old one runs. tasks/replace_programs.yml puts it in use.
# A deployment also tries a release again that was rolled back.
- name: Application is built and not yet in use
  ansible.builtin.import_tasks: set_up.yml
  vars:
    __celery_app_switch: false
    __celery_app_is_deployment: true
