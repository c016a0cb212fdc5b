# Exports the broker's definitions, then removes everything in the ledger of each host. Check mode only returns the plan.
# The applications' data directories are kept elsewhere, unless `-e rabbitry_delete_data=true` is set.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    # A mistake in a variable must not keep a stack from being removed.
    rabbitry_tolerant: true
    rabbitry_destroys: true
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: destroy

- name: Passwords
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Take over the passwords, which the export needs
      ansible.builtin.import_tasks: tasks/take_over_passwords.yml
      when: rabbitry_plan.broker.is_own_rabbitmq

- name: Export
  ansible.builtin.import_playbook: steps/export_definitions.yml

- name: Destroy
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  vars:
    destroy_keeps: "{{ not rabbitry_delete_data | default(false) | bool }}"
  tasks:
    # On all hosts, before any host stops its broker: tasks that are ending still need the servers.
    - name: Stop the clients of broker and backend
      rabbitry.stack.services:
        state: stopped
        servers: false
      when: not (wiring_contained or ansible_check_mode)

    - name: Remove everything that Rabbitry installed
      rabbitry.stack.retire:
        keep_data: "{{ destroy_keeps }}"
      register: destroy_host
      when: not wiring_contained

    - name: Remove the containers and their files
      rabbitry.stack.containers:
        project: "{{ wiring_project }}"
        state: absent
        paths: ["{{ rabbitry_plan.containers.directory }}", "{{ rabbitry_plan.containers.dotenv or omit }}"]
        keep_data_in: "{{ stack_state_dir ~ '/data/' ~ now(fmt='%Y%m%d-%H%M%S') if destroy_keeps else '' }}"
      register: destroy_containers
      when: wiring_contained

    - name: Store the result
      ansible.builtin.set_fact:
        destroy_result: "{{ destroy_containers if wiring_contained else destroy_host }}"

    - name: Say where the applications' data is kept
      ansible.builtin.debug:
        msg: "the applications' data is kept in {{ destroy_result.data | map(attribute='to') | join(', ') }}"
      when: destroy_keeps and destroy_result.data | length > 0

    - name: Report what was removed and kept
      run_once: true
      vars:
        destroy_report: "{{ groups | rabbitry.stack.stack_hosts | select('in', ansible_play_hosts_all) | map('extract', hostvars) | rabbitry.stack.retired }}"
      block:
        - name: Write the report to destroy.json
          rabbitry.stack.document:
            directory: "{{ stack_state_dir }}"
            documents:
              destroy.json: "{{ destroy_report }}"
          changed_when: false

        - name: Return the report to the command
          ansible.builtin.set_stats:
            data:
              rabbitry_answers: "{{ destroy_report }}"

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
