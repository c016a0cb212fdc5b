# Imports the applications, fits the files for containers to them, and starts broker and backend.
# Before the broker starts, which declares the queues of its files: their type follows from the import.
- name: Import the applications
  rabbitry.stack.container_commands:
    file: "{{ rabbitry_plan.containers.compose_file }}"
    env_file: "{{ rabbitry_plan.containers.directory }}/.env"
    project: "{{ wiring_project }}"
    releases: "{{ contents_written.releases }}"
    record: "{{ rabbitry_plan.containers.directory }}/released.json"
    facts: {directory: "{{ stack_state_dir }}", apps: "{{ rabbitry_plan.apps }}"}
    only_import: true
    before_servers: "{{ containers_before_servers }}"

- name: Fit the plan to the applications
  ansible.builtin.include_tasks: resolve_queues.yml
  when: ansible_facts.rabbitry_new_queues | default(false)

- name: Write the files for containers again
  ansible.builtin.include_tasks: container_files.yml
  when: rabbitry_refit.roles | default(false)

# A running broker gets new accounts and queues before services that need them start.
- name: Start broker and backend
  rabbitry.stack.containers:
    file: "{{ rabbitry_plan.containers.compose_file }}"
    env_file: "{{ rabbitry_plan.containers.directory }}/.env"
    project: "{{ wiring_project }}"
    names: "{{ rabbitry_plan.containers.brokers + ['redis-server'] }}"

- name: Declare the broker's accounts and queues
  ansible.builtin.include_role:
    name: rabbitry.stack.rabbitmq
    tasks_from: declare_objects
    rolespec_validate: false

- name: Join the cluster and add the missing members of quorum queues
  ansible.builtin.include_role:
    name: rabbitry.stack.rabbitmq
    tasks_from: join_cluster
    rolespec_validate: false
  when: rabbitry_plan.broker.is_clustered

- name: Make Redis accept the new and the former password
  ansible.builtin.include_role:
    name: rabbitry.stack.redis
    tasks_from: accept_former_password
    rolespec_validate: false
