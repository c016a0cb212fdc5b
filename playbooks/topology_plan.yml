# Compares the broker's objects with the inventory, for `inv topology --plan`. Changes no host.
- name: Check everything first
  ansible.builtin.import_playbook: validate.yml

- name: Managed broker
  hosts: "{{ 'rabbitry_managing' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  tasks:
    - name: Compare the broker with what is declared
      ansible.builtin.include_tasks: tasks/declare_managed.yml
      vars:
        managed_plans: true

    - name: Return the differences to the command
      ansible.builtin.set_stats:
        data:
          rabbitry_answers: "{{ {rabbitry_plan.broker.hosts[0]: {'answers': true, 'plan': managed_objects.plan, 'undeclared': [], 'recorded': false}} }}"
      run_once: true

- name: Plan
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    # For a host without changes since the last run, preflight has done this, but without objects to delete.
    - name: Compare the broker with what is declared
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: plan
        rolespec_validate: false
      when: ansible_facts.rabbitry.stale or (stack_prune and ansible_facts.rabbitry.undeclared | length > 0)

    - name: Return the host's differences to the command
      ansible.builtin.set_stats:
        data:
          rabbitry_answers: "{{ {inventory_hostname: __plan} }}"
      vars:
        __compared: "{{ rabbitmq_plan | default({'answers': true, 'plan': []}) }}"
        __plan:
          answers: "{{ __compared.answers }}"
          plan: "{{ __compared.plan }}"
          recorded: "{{ not ansible_facts.rabbitry.stale }}"
          undeclared: "{{ [] if rabbitmq_plan is defined else ansible_facts.rabbitry.undeclared }}"
