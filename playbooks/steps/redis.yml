# Runs the role redis on hosts of the group `backends`. With replication the master comes last, so that an updated replica
# can take over before the master restarts. On a first set-up there is no master yet.
- name: Redis
  hosts: "{{ 'backends:&rabbitry_redis' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: &vars
    # site.yml waits for Redis later. To repair changed settings, and to take a renewed certificate, Redis must run.
    # A run that has failed may have left a single Redis with other logins than the services will start with.
    redis_wait: >-
      {{ 'redis' in ansible_facts.rabbitry.drifting or rabbitry_plan.redis.certificate | length > 0 or stack_default_logins | bool
      or (groups['backends'] | length == 1 and (stack_state_dir ~ '/stack.json') is exists) }}
    __redis_clients_left_out: "{{ ansible_facts.rabbitry.keeps_former | default(false) }}"
  tasks:
    - name: Find the master, to change it last
      ansible.builtin.include_role:
        name: rabbitry.stack.redis
        tasks_from: find_master
      when: groups['backends'] | length > 1

    - name: Set Redis up
      ansible.builtin.include_role: &role
        name: rabbitry.stack.redis
        # Preflight has checked its variables.
        rolespec_validate: false
      when: group_names | intersect(['redis_master', 'redis_moving']) | length == 0

- name: Redis upgrade
  hosts: "{{ 'redis_follower:redis_master:&redis_moving' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars:
    redis_wait: true
  tasks:
    - name: Set the Redis servers up one after another
      block:
        - name: Set Redis up
          ansible.builtin.include_role: *role
      rescue:
        - name: Name the hosts that were not changed
          ansible.builtin.import_tasks: ../tasks/go_on_with_next_host.yml

- name: Redis master
  hosts: "{{ 'redis_master:!redis_moving' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: *vars
  tasks:
    - name: Set Redis up
      ansible.builtin.include_role: *role
