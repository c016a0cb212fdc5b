- name: Read how the application was set up
  rabbitry.stack.installed_applications:
  register: __flower_installed

- name: Flower is as declared
  ansible.builtin.import_tasks: services.yml
