# Exports the broker's definitions, empties it and declares the inventory's objects again. All messages are lost.
- name: Check everything first
  ansible.builtin.import_playbook: validate.yml
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: reset
- name: Export
  ansible.builtin.import_playbook: steps/export_definitions.yml

- name: Reset
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Refuse to lose definitions that were not exported
      ansible.builtin.assert:
        that: export_kept is not skipped
        fail_msg: "RabbitMQ on host `{{ inventory_hostname }}` did not give its definitions, so nothing was reset"
        quiet: true

    - name: Empty the broker and declare everything again
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: reset

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
