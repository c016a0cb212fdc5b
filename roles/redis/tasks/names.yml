---
- name: Load the names and paths of the platform, and of `redis_package` if it is set
  ansible.builtin.include_vars:
    file: "{{ item }}"
  loop: "{{ [__redis_platform_file, __redis_package_file] if redis_package else [__redis_platform_file] }}"
  vars:
    # RedHat-9.yml, if there is such a file, and else RedHat.yml.
    __redis_platform_file: >-
      {{ lookup('ansible.builtin.first_found', paths=role_path ~ '/vars', files=[
        ansible_facts.os_family ~ '-' ~ ansible_facts.distribution_major_version | default('') ~ '.yml', ansible_facts.os_family ~ '.yml']) }}
    __redis_package_file: "{{ ansible_facts.os_family }}-{{ redis_package }}.yml"
