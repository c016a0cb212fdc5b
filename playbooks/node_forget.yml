# Removes a lost node from the cluster, by a command on a running broker.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: nodes

- name: Forget the lost node
  hosts: "{{ rabbitry_survivor | default('nobody') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Inspect the host
      rabbitry.stack.preflight:
        alone: true
    - name: Remove the lost node from the cluster
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: forget_node

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
