# Turns the management plugin on, without a restart.
- name: Enable the management plugin
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Enable it
      ansible.builtin.command: rabbitmq-plugins enable rabbitmq_management
      changed_when: true
- name: Owners and modes
  ansible.builtin.import_playbook: ../../../playbooks/permissions.yml
