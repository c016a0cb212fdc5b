# Lets one broker go on alone when the majority of the nodes is lost. Refused while a majority still has its data, because
# those nodes only have to be started. Unreachable hosts count as lost.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: nodes

- name: Find the other nodes
  hosts: brokers
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Find hosts with the data of their node
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: find_data

    - name: Refuse while a majority has its data
      ansible.builtin.assert:
        that: groups.rabbitry_holder | default([]) | length * 2 <= groups.brokers | length
        fail_msg: >-
          {{ groups.rabbitry_holder | default([]) | join(' and ') }} have the data of their nodes, and are the majority of
          {{ groups.brokers | length }}: nothing is lost, they only have to run; hint: ./inv restart rabbitmq-server
        quiet: true
      run_once: true

- name: Recover the node
  hosts: "{{ rabbitry_host | default('nobody') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Inspect the host
      rabbitry.stack.preflight:
        alone: true
    - name: Restart the node as a cluster of one
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: recover_alone

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
