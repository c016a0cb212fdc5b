# Sets up the whole stack. Nothing is changed before every host has passed `validate`, which also puts each host into the groups
# of the plays that have work there (plugins/plugin_utils/preflight/work_groups.py); `-e rabbitry_full=true` runs all roles.
# The plays' names are the lines that `./inv up` prints; those with `rabbitry_inner` are for `--verbose`.
- name: Check everything first
  ansible.builtin.import_playbook: validate.yml
  vars: {rabbitry_ships: true}

- name: Containers
  hosts: "{{ 'rabbitry_contained' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: false
  tasks:
    - name: Run the containers
      ansible.builtin.include_tasks: tasks/run_containers.yml

# The watchers of these hosts would report what the run stops on other hosts, such as the only worker of a queue.
- name: Lock the unchanged hosts
  hosts: "{{ 'rabbitry_settled' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Mark the host as busy
      rabbitry.stack.seal:
        state: busy
      # The run of another user keeps the watcher silent already.
      failed_when: false
      when: stack_watch and groups.rabbitry_stale | default([]) | length > 0

- name: Lock the hosts
  hosts: "{{ 'rabbitry_stale' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {rabbitry_inner: true}
  tasks:
    # This fails while a run from another checkout works on the host. A mark that is left shows that a run stopped halfway.
    - name: Mark the host as busy
      rabbitry.stack.seal:
        state: absent
        env: "{{ stack_env }}"
        passwords_of: "{{ stack_state_dir }}"

- name: Prepare the hosts and build the applications
  ansible.builtin.import_playbook: steps/prepare.yml

- name: Set up RabbitMQ
  ansible.builtin.import_playbook: steps/rabbitmq.yml

- name: Set up Redis
  ansible.builtin.import_playbook: steps/redis.yml

- name: Import the applications that need the servers
  ansible.builtin.import_playbook: steps/import_with_servers.yml

- name: Release commands
  hosts: "{{ 'rabbitry_commands' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Run the commands of new releases
      ansible.builtin.include_tasks: tasks/run_release_commands.yml

# All services start at the same time, and the plays `Start` wait for them.
- name: Workers
  hosts: "{{ 'rabbitry_celery_worker:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Start the workers
      ansible.builtin.import_tasks: tasks/workers.yml

- name: Beat
  hosts: "{{ 'rabbitry_celery_beat:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Start beat
      ansible.builtin.import_tasks: tasks/scheduler.yml

- name: Flower
  hosts: "{{ 'rabbitry_flower:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Start Flower
      ansible.builtin.import_tasks: tasks/dashboard.yml

# The description comes before the wait, so that other commands can examine services that do not start.
- name: Write the description
  ansible.builtin.import_playbook: steps/write_description.yml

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
  any_errors_fatal: &stops "{{ groups.rabbitry_in_turn | default([]) | length > 0 }}"
  tasks:
    - name: Start the watcher
      ansible.builtin.include_tasks: tasks/watch.yml

- name: Start
  hosts: "{{ 'rabbitry_rabbitmq' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: *stops
  tasks:
    - name: Wait for RabbitMQ
      ansible.builtin.include_tasks: tasks/wait_for_broker.yml

- name: Start
  hosts: "{{ 'rabbitry_stale:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: *stops
  vars: {rabbitry_outcome: the services are ready}
  tasks:
    - name: Wait for the services
      ansible.builtin.import_tasks: tasks/wait_for_services.yml

- name: Replace running programs host by host
  ansible.builtin.import_playbook: steps/replace_host_by_host.yml

- name: Start after the turns
  hosts: "{{ 'rabbitry_stale:&rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_outcome: the services are ready}
  tasks:
    - name: Wait for the replaced services
      ansible.builtin.import_tasks: tasks/wait_for_services.yml

# This removes the former password, which no program uses any more.
- name: Settings of Redis
  hosts: "{{ 'rabbitry_redis' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Apply the settings of Redis
      ansible.builtin.include_role:
        name: rabbitry.stack.redis
        tasks_from: settings
        rolespec_validate: false

- name: Unlock the hosts
  hosts: "{{ 'rabbitry_stale' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Record that the host is set up
      ansible.builtin.import_tasks: tasks/seal_host.yml

- name: Unlock the unchanged hosts
  hosts: "{{ 'rabbitry_settled' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Mark the host as free
      rabbitry.stack.seal:
        state: free
      when: stack_watch and groups.rabbitry_stale | default([]) | length > 0
