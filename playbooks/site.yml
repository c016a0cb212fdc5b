# Sets up the whole stack. Nothing is changed before every host has passed `validate`, which also puts each host into the groups
# of the plays that have work there (plugins/plugin_utils/work_groups.py); `-e rabbitry_full=true` runs all roles.
# The plays' names are the lines that `./inv up` prints; those with `rabbitry_inner` are for `--verbose`.
# With `--tags` the same groups have only the selected work (plugins/plugin_utils/tags.py).
- name: Check everything first
  ansible.builtin.import_playbook: validate.yml
  # Every part needs this play, so it takes the tag of a part that was selected: `redis` for `--tags redis`.
  # With the tag `always` it would also run when a user's playbook imports this one and selects only its own plays.
  tags: &with_any_part
    - "{{ ansible_run_tags | rabbitry.stack.shared_tag(ansible_skip_tags) }}"
  vars: {rabbitry_ships: true, rabbitry_by_tags: true}

- name: Containers
  hosts: "{{ 'rabbitry_contained' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: false
  tasks:
    - name: Run the containers
      ansible.builtin.include_tasks: tasks/run_containers.yml

- name: Lock the hosts
  ansible.builtin.import_playbook: steps/lock.yml
  tags: *with_any_part

- name: Prepare the hosts and build the applications
  ansible.builtin.import_playbook: steps/prepare.yml
  tags: *with_any_part

- name: Set up RabbitMQ
  ansible.builtin.import_playbook: steps/rabbitmq.yml
  tags: [rabbitmq]

- name: Set up Redis
  ansible.builtin.import_playbook: steps/redis.yml
  tags: [redis]

- name: Import the applications that need the servers
  ansible.builtin.import_playbook: steps/import_with_servers.yml
  tags: *with_any_part

- name: Release commands
  hosts: "{{ 'rabbitry_commands' | rabbitry.stack.known_groups(groups) }}"
  tags: [app]
  gather_facts: false
  become: true
  tasks:
    - name: Run the commands of new releases
      ansible.builtin.include_tasks: tasks/run_release_commands.yml

# All services start at the same time, and the plays `Start` wait for them.
- name: Workers
  hosts: "{{ 'rabbitry_celery_worker:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  tags: [workers]
  gather_facts: false
  become: true
  tasks:
    - name: Start the workers
      ansible.builtin.import_tasks: tasks/workers.yml

- name: Beat
  hosts: "{{ 'rabbitry_celery_beat:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  tags: [beat]
  gather_facts: false
  become: true
  tasks:
    - name: Start beat
      ansible.builtin.import_tasks: tasks/scheduler.yml

- name: Flower
  hosts: "{{ 'rabbitry_flower:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  tags: [flower]
  gather_facts: false
  become: true
  tasks:
    - name: Start Flower
      ansible.builtin.import_tasks: tasks/dashboard.yml

# The description comes before the wait, so that other commands can examine services that do not start.
- name: Write the description
  ansible.builtin.import_playbook: steps/write_description.yml
  tags: *with_any_part

- name: Backups
  hosts: "{{ 'rabbitry_backup' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Make a backup each day
      ansible.builtin.include_tasks: tasks/backups.yml

# From here on, if a service does not start, it is not replaced on the hosts that come later.
- name: Watcher
  hosts: "{{ 'rabbitry_watching' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Start the watcher
      ansible.builtin.include_tasks: tasks/watch.yml

- name: Wait for the services
  ansible.builtin.import_playbook: steps/wait_and_replace.yml
  tags: *with_any_part

# Until here, services may have used a login that the inventory has replaced.
- name: Removed logins
  hosts: "{{ 'brokers:&rabbitry_revoking' | rabbitry.stack.known_groups(groups) }}"
  tags: [rabbitmq]
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Take back the access that is no longer declared
      ansible.builtin.import_tasks: tasks/revoke_access.yml

# This removes the former password, which no program uses any more.
- name: Settings of Redis
  hosts: "{{ 'rabbitry_redis' | rabbitry.stack.known_groups(groups) }}"
  tags: [redis]
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Apply the settings of Redis
      ansible.builtin.include_role:
        name: rabbitry.stack.redis
        tasks_from: settings
        rolespec_validate: false
      vars:
        __redis_changing_over: "{{ ansible_facts.rabbitry.keeps_former | default(false) }}"

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/unlock.yml
  tags: *with_any_part
