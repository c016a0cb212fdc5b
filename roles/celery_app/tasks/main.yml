# set_up.yml has the steps: packages.yml, files.yml, the source, the virtual environment and the release.
# An application keeps the defaults that it was set up with.
- name: Read how the application was set up
  rabbitry.stack.installed_applications:
  register: __celery_app_installed

- name: Application is set up
  ansible.builtin.import_tasks: set_up.yml

# A release has these facts in its own note. Check mode imports nothing, so it expects the report of the last run.
- name: Record the module and the settings of existing code, for the roles that run it
  rabbitry.stack.place:
    owner: "{{ __celery_app_owner }}"
    secret_files:
      - path: "{{ celery_app_home }}/existing.json"
        content: "{{ {'module': celery_app_module, 'report': __celery_app_release.report or __celery_app_earlier_report} | to_json(sort_keys=true) }}"
        mode: "0600"
  vars:
    __celery_app_earlier_report: "{{ __celery_app_installed.applications[celery_app_name].report | default({}) }}"
  when: celery_app_source is match('existing:')
