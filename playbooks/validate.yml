# Runs all checks on every host before anything is changed, and reports all faults at once.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml

- name: Preflight
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Take over the passwords of an existing stack
      ansible.builtin.import_tasks: tasks/take_over_passwords.yml

    - name: Check the model and the host
      rabbitry.stack.preflight:
        full: "{{ rabbitry_full | default(false) }}"
        only: "{{ rabbitry_only | default('') }}"
        deploys: "{{ rabbitry_app | default('') }}"
        rebuilds: "{{ rabbitry_rebuilds | default(false) }}"
        upgrades: "{{ rabbitry_upgrade | default(false) }}"

    - name: Compare the hosts
      rabbitry.stack.together:
        hosts: "{{ ansible_play_hosts }}"
        rebuilds: "{{ rabbitry_rebuilds | default(false) }}"
      run_once: true
      when: ansible_play_hosts | length > 1

    - name: Tell the verb which packages will be upgraded
      ansible.builtin.set_stats:
        data:
          rabbitry_answers: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['ansible_facts', 'rabbitry', 'newer']))) }}"
      run_once: true
      when: rabbitry_upgrade | default(false)

    # Ansible evaluates these templates at each use, which takes most of the time of a run. As facts they are evaluated once.
    - name: Resolve the applications once
      ansible.builtin.set_fact:
        stack_state_dir: "{{ stack_state_dir }}"
        stack_runs_on: "{{ stack_runs_on }}"
        wiring_alone: "{{ wiring_alone }}"
        wiring_broker: "{{ wiring_broker }}"
        wiring_rabbitmq_on: "{{ wiring_rabbitmq_on }}"
        wiring_redis_on: "{{ wiring_redis_on }}"
        wiring_managed: "{{ wiring_managed }}"
        wiring_brokers_on: "{{ wiring_brokers_on }}"
        wiring_clustered: "{{ wiring_clustered }}"
        wiring_brokers: "{{ wiring_brokers }}"
        wiring_broker_host: "{{ wiring_broker_host }}"
        wiring_backend_host: "{{ wiring_backend_host }}"
        wiring_nodes: "{{ wiring_nodes }}"
        wiring_tls: "{{ wiring_tls }}"
        wiring_local: "{{ wiring_local }}"
        wiring_contained: "{{ wiring_contained }}"
        wiring_layout: "{{ wiring_layout }}"
        wiring_apps: "{{ wiring_apps }}"
        wiring_topology: "{{ wiring_topology }}"
        wiring_certificate: "{{ wiring_certificate }}"
        wiring_trusted: "{{ wiring_trusted }}"
      no_log: true
      changed_when: false

    - name: Group the hosts by the work that they need
      ansible.builtin.group_by:
        key: "{{ item }}"
      loop: "{{ validate_groups | select + validate_host.without_work | map('regex_replace', '^', 'rabbitry_without_') }}"
      changed_when: false
      vars:
        validate_host: "{{ ansible_facts.rabbitry }}"
        validate_groups:
          - "rabbitry_{{ 'contained' if validate_host.supervisor == 'compose' else 'stale' if validate_host.stale else 'settled' }}"
          # Its programs are replaced after those of another host.
          - "{{ 'rabbitry_in_turn' if validate_host.in_turn else '' }}"
          # A broker of a running cluster.
          - "{{ 'rabbitry_member' if validate_host.member else '' }}"
          # One of several Redis, which will be upgraded.
          - "{{ 'redis_moving' if wiring_redis_on | length > 1 and 'redis' in validate_host.newer | map(attribute='role') else '' }}"
