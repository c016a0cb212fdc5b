- name: Read how the application was set up
  rabbitry.stack.installed_applications:
  register: __celery_beat_installed

- name: Beat is as declared
  ansible.builtin.import_tasks: services.yml
