# Writes the stack's model. Hosts are only read, for example to find their service manager.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_plans_later: true

- name: Inspect the hosts
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {rabbitry_describes: true}
  tasks:
    - name: Take over the passwords of an existing stack
      ansible.builtin.import_tasks: tasks/take_over_passwords.yml

    - name: Check the model
      rabbitry.stack.model:
        makes_keys: true

    - name: Inspect the host
      rabbitry.stack.probe:
      register: describe_probe
      when: not wiring_contained

    - name: Inspect Docker
      rabbitry.stack.engine:
      register: describe_engine
      when: wiring_contained

    - name: Store the facts for the model
      ansible.builtin.set_fact:
        rabbitry: "{{ describe_engine.facts if wiring_contained else describe_probe.facts }}"
        cacheable: true

    - name: Store that the host is a container
      ansible.builtin.set_fact:
        os_family: "{{ describe_engine.family }}"
        cacheable: true
      when: wiring_contained

    - name: Store the plan for this run
      ansible.builtin.import_tasks: tasks/keep_plan.yml

    - name: Group hosts and containers
      ansible.builtin.group_by:
        key: "{{ 'rabbitry_contained' if wiring_contained else 'rabbitry_hosts' }}"
      changed_when: false

- name: Write the files for containers
  ansible.builtin.import_playbook: steps/container_files.yml

- name: Write the description
  ansible.builtin.import_playbook: steps/write_description.yml
