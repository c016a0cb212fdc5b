# Sets up new brokers after `rebuild_prepare`: renames the old data, which is kept, upgrades the packages, runs `site`, and
# restores exported objects that the inventory does not declare. Several brokers form a new cluster, so none of them starts
# before the old data of all is renamed.
- name: Check everything first
  ansible.builtin.import_playbook: validate.yml
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: rebuild

- name: Move the old data aside
  hosts: brokers
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Rename the old data and upgrade the packages
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: move_data_aside

- name: Set everything up
  ansible.builtin.import_playbook: site.yml

- name: Restore
  hosts: brokers[0]
  gather_facts: false
  become: true
  tasks:
    - name: Restore exported objects that are not declared
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: restore

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
