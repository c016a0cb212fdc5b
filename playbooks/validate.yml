# Runs all checks on every host before anything is changed, and reports all faults at once.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_plans_later: true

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

    - name: Return the pending package upgrades to the command
      ansible.builtin.set_stats:
        data:
          rabbitry_answers: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['ansible_facts', 'rabbitry', 'newer']))) }}"
      run_once: true
      when: rabbitry_upgrade | default(false)

    - name: Store the plan for this run
      ansible.builtin.import_tasks: tasks/keep_plan.yml

    - name: Adjust the roles to the hosts that are left out
      ansible.builtin.set_fact:
        __celery_app_stands_in: >-
          {{ validate_app_hosts[:1] is subset(rabbitry_without)
            and (validate_app_hosts | reject('in', rabbitry_without) | list)[:1] == [inventory_hostname] }}
        __rabbitmq_absent: "{{ groups.brokers | default([]) | select('in', rabbitry_without) | list }}"
      vars:
        validate_app_hosts: "{{ groups.workers | default([]) + groups.scheduler | default([]) + groups.dashboard | default([]) }}"
      when: rabbitry_without is defined

    - name: Group the hosts by the work that they need
      ansible.builtin.group_by:
        key: "{{ item }}"
      loop: "{{ validate_groups | select }}"
      changed_when: false
      vars:
        validate_host: "{{ ansible_facts.rabbitry }}"
        validate_groups:
          - "rabbitry_{{ 'contained' if validate_host.supervisor == 'compose' else 'stale' if validate_host.stale else 'settled' }}"
          - "{{ 'rabbitry_rabbitmq' if 'rabbitmq' in validate_host.roles else '' }}"
          - "{{ 'rabbitry_redis' if 'redis' in validate_host.roles else '' }}"
          # Its programs are replaced after those of another host.
          - "{{ 'rabbitry_in_turn' if validate_host.in_turn else '' }}"
          # A broker of a running cluster.
          - "{{ 'rabbitry_member' if validate_host.member else '' }}"
          # One of several Redis, which will be upgraded.
          - "{{ 'redis_moving' if rabbitry_plan.redis.nodes | length > 1 and 'redis' in validate_host.newer | map(attribute='role') else '' }}"
