---
- name: Load the names and paths of the platform, and of `redis_package` if it is set
  ansible.builtin.include_vars:
    file: "{{ item }}"
  loop: "{{ [__redis_platform_file, __redis_package_file] if redis_package else [__redis_platform_file] }}"
  vars:
    __redis_platform_file: "{{ lookup('ansible.builtin.first_found', __redis_platform_files, paths=role_path ~ '/vars') }}"
    __redis_package_file: "{{ ansible_facts.os_family }}-{{ redis_package }}.yml"
