# Puts the services `rabbitry_services`, {host: names}, into the state `rabbitry_state`, while `restore` writes their files.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml

- name: Services of the application
  hosts: workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Stop or start the services
      rabbitry.stack.services:
        names: "{{ rabbitry_services[inventory_hostname] }}"
        state: "{{ rabbitry_state }}"
      when: inventory_hostname in rabbitry_services
