# Entry point that changes no host: reads the packages of the project in `__celery_app_folder`, a working folder.
- name: Read the working folder as the source
  ansible.builtin.import_tasks: source.yml
  vars:
    celery_app_source: "{{ __celery_app_folder }}"
    celery_app_venv: ""
