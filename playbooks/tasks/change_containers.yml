# Gives the containers on this machine the declared files and images, and starts them.
- name: Write the files for containers
  ansible.builtin.include_tasks: container_files.yml

- name: Import the applications and start the servers
  ansible.builtin.include_tasks: servers_in_containers.yml
  vars: {containers_before_servers: true}

- name: Import the applications that need the servers
  ansible.builtin.include_tasks: servers_in_containers.yml
  vars: {containers_before_servers: false}
  when: ansible_facts.rabbitry_needs_servers | default(false)

# If a command fails, the running containers are not changed.
- name: Run the release commands of new images
  rabbitry.stack.container_commands:
    file: "{{ rabbitry_plan.containers.compose_file }}"
    env_file: "{{ rabbitry_plan.containers.directory }}/.env"
    project: "{{ wiring_project }}"
    releases: "{{ contents_written.releases }}"
    record: "{{ rabbitry_plan.containers.directory }}/released.json"
    facts: {directory: "{{ stack_state_dir }}", apps: "{{ rabbitry_plan.apps }}"}

- name: Update the plan with the applications' settings
  ansible.builtin.include_tasks: keep_plan.yml
  when: rabbitry_refit.settings | default(false)

- name: Start all containers
  rabbitry.stack.containers:
    file: "{{ rabbitry_plan.containers.compose_file }}"
    env_file: "{{ rabbitry_plan.containers.directory }}/.env"
    project: "{{ wiring_project }}"
  register: containers_started

- name: Take back the access that is no longer declared
  ansible.builtin.import_tasks: revoke_access.yml

# This removes the former password, which no service uses any more.
- name: Apply the settings of Redis
  ansible.builtin.include_role:
    name: rabbitry.stack.redis
    tasks_from: settings
    rolespec_validate: false

# The next run needs them: when it changes a password, Redis accepts both until all services have the new one.
- name: Remember the passwords of the services
  rabbitry.stack.document:
    directory: "{{ stack_state_dir }}"
    documents:
      in-use.json: "{{ rabbitry_plan.accounts.in_use }}"
  changed_when: false
  when: not ansible_check_mode
