# Deletes guest and lets the broker listen as declared; the application has an account of its own.
- name: Delete guest and the example
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Delete guest
      ansible.builtin.command: rabbitmqctl delete_user guest
      changed_when: true
    - name: Remove the example program
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
- name: Restore the declared configuration
  ansible.builtin.import_playbook: ../../../playbooks/site.yml
