# Removes the client, writes the declared timeout and restarts the broker.
- name: Remove the example client
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Remove the example program
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
- name: Restore the declared configuration
  ansible.builtin.import_playbook: ../../../playbooks/site.yml
