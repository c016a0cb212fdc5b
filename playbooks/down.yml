# Stops all services in reverse start order and disables them at boot. Data stays.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    # A mistake in a variable must not keep a stack from being stopped.
    rabbitry_tolerant: true
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: down

- name: Let the workers finish all tasks
  ansible.builtin.import_playbook: steps/drain.yml
  when: rabbitry_drain | default(0) | int > 0

- name: Stop
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    # On all hosts, before any host stops its broker: tasks that are ending still need the servers.
    - name: Stop the clients of broker and backend
      rabbitry.stack.services:
        state: stopped
        servers: false
      when: not wiring_contained

    - name: Stop every service
      rabbitry.stack.services:
        state: stopped
      when: not wiring_contained

    - name: Stop every container
      rabbitry.stack.containers:
        project: "{{ wiring_project }}"
        state: stopped
      when: wiring_contained

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
