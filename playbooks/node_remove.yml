# Deletes the data and the services of a broker that was removed from its cluster.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: nodes

- name: Delete the node's data
  hosts: "{{ rabbitry_host | default('nobody') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Inspect the host
      rabbitry.stack.preflight:
        alone: true
    - name: Delete the node's data and services
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: remove_node

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
