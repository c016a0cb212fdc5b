# Runs the role redis on hosts of the group `backends`. With replication the master comes last, so that an updated replica
# can take over before the master restarts. On a first set-up there is no master yet.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: backend

- name: Who is master
  hosts: backends:&rabbitry_stale:!rabbitry_without_redis
  gather_facts: false
  become: true
  tasks:
    - name: Find the master, which comes last
      ansible.builtin.include_role:
        name: rabbitry.stack.redis
        tasks_from: find_master
      when: groups['backends'] | length > 1

- name: Result backend
  hosts: backends:&rabbitry_stale:!rabbitry_without_redis:!redis_master:!redis_moving
  gather_facts: false
  become: true
  vars: &vars
    # Do not wait, because steps/wait_until_ready.yml does. To repair changed settings, and to take a renewed certificate, Redis
    # must run.
    redis_wait: "{{ 'redis' in ansible_facts.rabbitry.drifting or rabbitry_plan.redis.certificate | length > 0 }}"
  tasks: &tasks
    - name: Set Redis up
      ansible.builtin.include_role:
        name: rabbitry.stack.redis
        # Preflight has checked its variables.
        rolespec_validate: false

- name: Result backend, another release in turn
  hosts: redis_follower:redis_master:&redis_moving
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars:
    redis_wait: true
  tasks:
    - name: Set Redis up in its turn
      block:
        - name: Redis
          ansible.builtin.include_role:
            name: rabbitry.stack.redis
            rolespec_validate: false
      rescue:
        - name: Name the hosts that were not changed
          ansible.builtin.import_tasks: tasks/go_on_with_next_host.yml

- name: Result backend, its master
  hosts: redis_master:!redis_moving
  gather_facts: false
  become: true
  vars: *vars
  tasks: *tasks
