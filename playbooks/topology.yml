# Declares the inventory's objects in a running broker. Starts and restarts no service.
- name: Check everything first
  ansible.builtin.import_playbook: validate.yml
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: topology

- name: Write the files for containers
  ansible.builtin.import_playbook: steps/container_files.yml

- name: Topology of a container
  hosts: "{{ 'rabbitry_contained' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: false
  tasks:
    - name: Declare the broker's accounts and queues
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: declare_objects
        rolespec_validate: false

    - name: Take back the access that is no longer declared
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: revoke_access
        rolespec_validate: false

- name: Topology
  hosts: "{{ 'brokers:!rabbitry_contained' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Declare the broker's accounts and queues
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: topology
      when: "'brokers' in rabbitry_plan.groups"

    - name: Take back the access that is no longer declared
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: revoke_access
        rolespec_validate: false
      when: "'brokers' in rabbitry_plan.groups"

- name: Managed broker
  hosts: workers
  gather_facts: false
  tasks:
    - name: Declare queues and exchanges in the managed broker
      ansible.builtin.include_tasks: tasks/declare_managed.yml
      when: rabbitry_plan.broker.is_managed

- name: Write the description
  ansible.builtin.import_playbook: steps/write_description.yml

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
