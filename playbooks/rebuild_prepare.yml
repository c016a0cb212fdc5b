# Before a rebuild: exports the brokers' definitions, waits for empty queues and stops all services. After an interrupted
# rebuild this is already done on hosts with renamed data; if that is on all hosts, new brokers may run and are not stopped.
- name: Check everything first
  ansible.builtin.import_playbook: validate.yml
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: rebuild

- name: Inspect the hosts
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Find hosts whose data is already renamed
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: find_moved_data

- name: Export and empty
  ansible.builtin.import_playbook: steps/export_and_drain.yml
  when: "'rabbitry_moved' not in groups"

- name: Stop everything
  ansible.builtin.import_playbook: down.yml
  when: groups.rabbitry_moved | default([]) | length < groups.brokers | length

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
