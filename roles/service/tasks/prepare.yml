# A step for other roles: installs the packages and writes the files, and leaves the services as they are.
- name: Set up packages and files
  ansible.builtin.import_tasks: main.yml
  vars:
    __service_services: []
    service_prune: false
