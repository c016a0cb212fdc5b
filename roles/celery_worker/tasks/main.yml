- name: Read how the application was set up
  rabbitry.stack.installed_applications:
  register: __celery_worker_installed

- name: Workers run
  ansible.builtin.import_tasks: services.yml
