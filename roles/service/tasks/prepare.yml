# Entry point for other roles: installs the packages and writes the files of `service_description`, and leaves the services as they are.
- name: Set up packages and files
  ansible.builtin.import_tasks: install.yml
  vars:
    __service_services: []
    __service_prunes: false
