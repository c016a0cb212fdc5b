# Lets one broker go on alone when the majority of the nodes is lost. Refused while a majority still has its data, because
# those nodes only have to be started. Unreachable hosts count as lost.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
- name: Begin
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: nodes

- name: Look for the others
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

- name: One goes on alone
  hosts: "{{ rabbitry_host | default('nobody') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Look at the host
      rabbitry.stack.preflight:
        alone: true
    - name: Let the node go on alone
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: recover_alone

- name: End
  ansible.builtin.import_playbook: steps/end_change.yml
