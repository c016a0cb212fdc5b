# Removes a lost node from the cluster, by a command on a running broker.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
- name: Begin
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: nodes

- name: A node is forgotten
  hosts: "{{ rabbitry_survivor | default('nobody') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Look at the host
      rabbitry.stack.preflight:
        alone: true
    - name: Remove the lost node from the cluster
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: forget_node

- name: End
  ansible.builtin.import_playbook: steps/end_change.yml
