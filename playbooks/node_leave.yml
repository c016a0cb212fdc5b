# Moves the queue leaders of a running broker to other nodes and stops it. `node_forget` and `node_remove` come next.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: nodes

- name: Leave the cluster
  hosts: "{{ rabbitry_host | default('nobody') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Inspect the host
      rabbitry.stack.preflight:
    - name: Leave the cluster
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: leave_cluster

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
