# Declares the inventory's objects in a running broker. Starts and restarts no service.
- name: Compare the broker with the inventory
  ansible.builtin.import_playbook: topology_plan.yml

- name: Decision
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  vars: {rabbitry_inner: true}
  tasks:
    # The command gives `rabbitry_in_use`, and explains a refusal. In a run by hand the modules do.
    - name: Group the hosts if the differences are applied
      ansible.builtin.group_by:
        key: rabbitry_applying
      changed_when: false
      when: rabbitry_in_use is undefined or compared | select('defined') | rabbitry.stack.topology_applies(rabbitry_in_use)
      vars:
        compared: "{{ ansible_play_hosts | map('extract', hostvars, 'managed_objects' if rabbitry_plan.broker.is_managed else 'rabbitmq_plan') }}"

- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: topology
  when: &applies "'rabbitry_applying' in group_names"

- name: Write the files for containers
  ansible.builtin.import_playbook: steps/container_files.yml
  when: *applies

- name: Topology
  hosts: "{{ 'rabbitry_broker:&rabbitry_applying' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Declare the broker's accounts and queues
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: topology
        rolespec_validate: false

    - name: Take back the access that is no longer declared
      ansible.builtin.import_tasks: tasks/revoke_access.yml

- name: Managed broker
  hosts: "{{ 'rabbitry_managing:&rabbitry_applying' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  tasks:
    - name: Declare queues and exchanges in the managed broker
      ansible.builtin.import_tasks: tasks/declare_managed.yml

- name: Write the description
  ansible.builtin.import_playbook: steps/write_description.yml
  when: *applies

# Where only the objects had changed, this run has done all that `site` would, and the next one need not run the roles.
- name: Unlock the hosts
  hosts: "{{ 'rabbitry_applying' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Mark the host as free
      rabbitry.stack.seal:
        state: "{{ 'present' if ansible_facts.rabbitry.only_objects else 'free' }}"
        frees: true
        env: "{{ stack_env }}"
        digest: "{{ ansible_facts.rabbitry.digest }}"
        passwords_of: "{{ stack_state_dir if ansible_facts.rabbitry.only_objects else omit }}"
      when: not wiring_contained
