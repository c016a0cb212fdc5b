# For `deploy` after the build, and on the way back: fits the stack to what a release says of itself, such as its queues, limits and pool.
# The workers get their new definitions here, and are restarted later.
- name: Settings of the release
  hosts: "{{ 'brokers:backends:workers:scheduler:dashboard:&rabbitry_refitting' | rabbitry.stack.known_groups(groups, rabbitry_among | default('')) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    wiring_app: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | first }}"
  tasks:
    - name: Fit the plan to the application
      ansible.builtin.include_tasks: ../tasks/resolve_queues.yml

    - name: Write the settings derived from the application
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: build_release
      vars:
        celery_app_build_release_arguments:
          writes_settings: true
          reads_source: "{{ rabbitry_app not in rabbitry_plan.kept }}"
          stands_in: "{{ rabbitry_stands_in | default(false) }}"
      when: rabbitry_refit.settings and group_names | intersect(['workers', 'scheduler', 'dashboard']) | length > 0

    - name: Update the plan with the application's settings
      ansible.builtin.include_tasks: ../tasks/keep_plan.yml
      when: rabbitry_refit.settings

    - name: Write the definitions of the workers
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_worker
        tasks_from: describe
      when: rabbitry_refit.roles and 'workers' in group_names

    - name: Declare queues and exchanges in the managed broker
      ansible.builtin.include_tasks:
        file: ../tasks/declare_managed.yml
        apply: {become: false}
      when: rabbitry_refit.roles and rabbitry_plan.broker.is_managed and 'workers' in group_names

    - name: Find the brokers that lack the release's queues
      ansible.builtin.group_by:
        key: rabbitry_refitted
      changed_when: false
      when: rabbitry_refit.broker

- name: RabbitMQ
  hosts: "{{ 'brokers:&rabbitry_refitted' | rabbitry.stack.known_groups(groups, rabbitry_among | default('')) }}"
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Give the broker the queues and the timeout of the release
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        rolespec_validate: false
      vars: {rabbitmq_wait: true}
      when: rabbitry_plan.broker.is_own_rabbitmq

- name: Stack description
  hosts: "{{ 'brokers:backends:workers:scheduler:dashboard:&rabbitry_refitting' | rabbitry.stack.known_groups(groups, rabbitry_among | default('')) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Write the description for the other commands
      ansible.builtin.import_tasks: ../tasks/write_description.yml

    # Also if the release is rolled back, the next deployment finds the host as the plan has it.
    - name: Record the new settings with the old release
      when: rabbitry_refit.roles
      block:
        - name: Remember the host's releases
          ansible.builtin.set_fact:
            fit_releases: "{{ ansible_facts.rabbitry.sealed.digest.split() | select('match', 'application:') | list }}"
          changed_when: false

        - name: Check the host again
          rabbitry.stack.preflight:
            full: true

        - name: Record that the host is set up
          rabbitry.stack.seal:
            env: "{{ stack_env }}"
            digest: "{{ fit_parts | map('split', '=') | sort(case_sensitive=true) | map('join', '=') | join(' ') }}"
          vars:
            fit_parts: "{{ ansible_facts.rabbitry.digest.split() | reject('match', 'application:') | list + fit_releases }}"

        - name: Compute the host's checksums for the new release
          rabbitry.stack.preflight:
            deploys: "{{ rabbitry_app }}"
