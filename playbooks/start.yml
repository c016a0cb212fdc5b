# Starts all services in their order, after `down` or a refused rebuild has stopped them.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml

- name: Start
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Start every service
      rabbitry.stack.services:
        state: started
