# All that `site` does before it changes a server, which it does only after these plays have succeeded on every host.
- name: Checks of RabbitMQ
  hosts: "{{ 'rabbitry_unsteady' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {rabbitry_inner: true}
  tasks:
    # An interrupted run may have left one, without which no other node can be restarted.
    - name: Revive a drained broker
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: revive
        rolespec_validate: false
      when: ansible_facts.rabbitry.member or 'rabbitmq' in ansible_facts.rabbitry.drifting

    - name: Check that RabbitMQ can be upgraded
      ansible.builtin.include_tasks: ../tasks/broker_may_move.yml
      when: >-
        not ansible_check_mode
        and ansible_play_hosts | map('extract', hostvars, ['ansible_facts', 'rabbitry', 'hop']) | select | list | length > 0

# A host installs one transaction after another. With this one first, the application is built while the servers are installed.
- name: Packages
  hosts: "{{ 'rabbitry_python' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Install the applications' system packages
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: packages
      loop: "{{ wiring_released_apps }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        wiring_app: "{{ rabbitry_each_app }}"

- name: Packages
  hosts: "{{ 'rabbitry_packages' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Fetch the packages of all roles at once
      ansible.builtin.include_tasks: ../tasks/fetch_packages.yml

- name: Undeclared services
  hosts: "{{ 'rabbitry_departing' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Remove what is no longer declared
      ansible.builtin.include_tasks: ../tasks/remove_undeclared.yml

- name: Application
  hosts: "{{ 'rabbitry_celery_app' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {build_before_servers: true}
  tasks:
    - name: Build the applications
      ansible.builtin.import_tasks: ../tasks/build_applications.yml

- name: Application
  hosts: "{{ 'rabbitry_stale:&rabbitry_refitting' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {build_before_servers: true}
  tasks:
    - name: Fit the plan to the applications
      ansible.builtin.import_tasks: ../tasks/resolve_queues.yml

    - name: Write the settings derived from the applications
      ansible.builtin.include_tasks: ../tasks/build_applications.yml
      when: rabbitry_refit.settings and 'celery_app' in ansible_facts.rabbitry.roles

    - name: Update the plan with the applications' settings
      ansible.builtin.include_tasks: ../tasks/keep_plan.yml
      when: rabbitry_refit.settings

    # With new settings the applications were imported again, and may have told more.
    - name: Find the brokers that may lack the applications' queues
      ansible.builtin.group_by:
        key: rabbitry_{{ stack_broker }}
      changed_when: false
      when:
        - rabbitry_refit.broker or rabbitry_refit.settings
        - "'brokers' in rabbitry_plan.groups or (stack_broker == 'redis' and rabbitry_plan.redis.users | length > 0)"
        - stack_broker not in ansible_facts.rabbitry.excluded | default([])

# This needs no package, and those of the servers may still be on their way.
- name: Tools on PATH
  hosts: "{{ 'rabbitry_shell_path' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Put the tools on PATH
      ansible.builtin.import_tasks: ../tasks/shells.yml

- name: Managed broker
  hosts: "{{ 'rabbitry_declaring' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  tasks:
    - name: Declare queues and exchanges in the managed broker
      ansible.builtin.include_tasks: ../tasks/declare_managed.yml
