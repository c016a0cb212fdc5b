# For an application whose import uses the stack's broker or Redis: prepare.yml has left it until they are set up.
# No other run has a host in these groups, so none waits for the servers here.
- name: Application with its servers
  hosts: "{{ 'rabbitry_stale:&rabbitry_importing' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Wait for RabbitMQ
      ansible.builtin.include_tasks: ../tasks/wait_for_broker.yml
      when: "'rabbitry_rabbitmq' in group_names"

    - name: Wait for Redis
      rabbitry.stack.services:
        names: [redis-server]
        state: started
      when: "'redis' in ansible_facts.rabbitry.roles"

    - name: Build the applications
      ansible.builtin.include_tasks: ../tasks/build_applications.yml
      when: "'celery_app' in ansible_facts.rabbitry.roles"

    - name: Fit the plan to the applications
      ansible.builtin.include_tasks: ../tasks/resolve_queues.yml

    - name: Write the settings derived from the applications
      ansible.builtin.include_tasks: ../tasks/build_applications.yml
      when: rabbitry_refit.settings and 'celery_app' in ansible_facts.rabbitry.roles

    - name: Update the plan with the applications' settings
      ansible.builtin.include_tasks: ../tasks/keep_plan.yml
      when: rabbitry_refit.settings

    - name: Declare queues and exchanges in the managed broker
      ansible.builtin.include_tasks:
        file: ../tasks/declare_managed.yml
        apply: {become: false}
      when:
        - rabbitry_refit.roles and rabbitry_plan.broker.is_managed and 'workers' in group_names
        - &selected "'rabbitmq' not in ansible_facts.rabbitry.excluded | default([])"

    - name: Find the brokers that lack the applications' queues
      ansible.builtin.group_by:
        key: rabbitry_refitted
      changed_when: false
      when:
        - rabbitry_refit.broker and rabbitry_plan.broker.is_own_rabbitmq
        - *selected

- name: RabbitMQ
  hosts: "{{ 'brokers:&rabbitry_refitted' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Give the broker the queues and the timeout of the applications
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        rolespec_validate: false
      vars: {rabbitmq_wait: true}
