# Writes the files for a stack in containers, as the roles describe them: configuration, programs and Dockerfiles.
- name: Container files
  hosts: "{{ 'rabbitry_contained' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: false
  tasks:
    - name: Describe and write the files
      ansible.builtin.include_tasks: ../tasks/container_files.yml
