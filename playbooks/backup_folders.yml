# Runs plugins/module_utils/backup/folder.py with `rabbitry_action` for `rabbitry_folders`, {host: [{folder, file}]}, where each
# file is one of the controller. The files travel as the ssh user's, because Ansible would hold those of root in memory.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml

- name: Directories
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  vars:
    folders_wanted: "{{ rabbitry_folders[inventory_hostname] | default([]) }}"
    folders_file: "{{ folders_scratch.path }}/{{ item.file | basename }}"
  tasks:
    - name: Carry the directories of this host
      when: folders_wanted | length > 0
      block:
        - name: Make a private directory on the disk
          ansible.builtin.tempfile:
            state: directory
            path: /var/tmp
            prefix: rabbitry-backup-
          register: folders_scratch
          vars:
            ansible_become: false

        - name: Send the archives
          ansible.builtin.copy:
            src: "{{ item.file }}"
            dest: "{{ folders_file }}"
            mode: "0600"
            decrypt: false
          loop: "{{ folders_wanted if rabbitry_action == 'unpack' else [] }}"
          diff: false
          vars:
            ansible_become: false
            ansible_remote_tmp: "{{ folders_scratch.path }}"

        - name: Read or write the directories
          ansible.builtin.command:
            argv: [python3, -BIS, "-", "{{ rabbitry_action }}", "{{ item.folder }}", "{{ folders_file }}"]
            stdin: "{{ lookup('ansible.builtin.file', playbook_dir ~ '/../plugins/module_utils/backup/folder.py') }}"
            expand_argument_vars: false
          loop: "{{ folders_wanted }}"
          register: folders_done
          changed_when: rabbitry_action == 'unpack'
          failed_when: false

        - name: Fetch the answers
          ansible.builtin.fetch:
            src: "{{ folders_file }}"
            dest: "{{ item.file }}"
            flat: true
          loop: "{{ folders_done.results | selectattr('rc', 'eq', 0) | map(attribute='item') if rabbitry_action != 'unpack' else [] }}"
          vars:
            ansible_become: false

        - name: Give the results to the verb
          ansible.builtin.set_stats:
            data:
              rabbitry_answers: "{{ dict(folders_wanted | map(attribute='file') | zip(folders_results)) }}"
          vars:
            folders_results: "{{ folders_done.results | map(attribute='rc') | zip(folders_done.results | map(attribute='stderr_lines')) }}"
      always:
        - name: Delete the private directory
          ansible.builtin.file:
            path: "{{ folders_scratch.path }}"
            state: absent
          diff: false
          when: folders_scratch.path is defined
