# Deletes the data and the services of a broker that was removed from its cluster.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
- name: Begin
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: nodes

- name: A node is emptied
  hosts: "{{ rabbitry_host | default('nobody') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Look at the host
      rabbitry.stack.preflight:
        alone: true
    - name: Delete its data and services
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: remove_node

- name: End
  ansible.builtin.import_playbook: steps/end_change.yml
