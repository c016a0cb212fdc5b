# vars/main/service.yml has the packages, files and command lines. It is all that you need to read for a single Redis.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml
  tags: [platform]

- name: Stop a single Redis if it gets another release
  ansible.builtin.include_tasks: stop_for_upgrade.yml
  when: not __redis_replicated and redis_newer_packages | length > 0

- name: Install, configure and run a single Redis
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: install
  vars:
    service_description: "{{ __redis_service }}"
  when: not __redis_replicated

- name: Install, configure and run one of several Redis
  ansible.builtin.include_tasks: replicated.yml
  when: __redis_replicated

- name: Accept the new and the former password
  ansible.builtin.import_tasks: accept_former_password.yml
  tags: [settings]

- name: Repair failed saves
  ansible.builtin.import_tasks: repair_saving.yml
  when: redis_wait | bool
  tags: [saving]

- name: Apply settings to the running server
  ansible.builtin.import_tasks: settings.yml
  when: redis_wait | bool and redis_former_password in ['', redis_password] and not redis_default_login_changes | bool
  tags: [settings]
