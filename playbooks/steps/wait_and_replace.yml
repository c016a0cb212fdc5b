# Waits for the services that `site` has started, and replaces the workers that were running.
- name: Start
  hosts: "{{ 'rabbitry_stale:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    # The host's record must include the queues that this run has found in the applications. RabbitMQ starts meanwhile.
    - &check_again
      name: Check the host again
      rabbitry.stack.preflight:
        full: true
        only: "{{ rabbitry_only | default('') }}"
      vars: {rabbitry_by_tags: true}
      when: rabbitry_refit.roles | default(false)

- name: Start
  hosts: "{{ 'rabbitry_rabbitmq' | rabbitry.stack.known_groups(groups) }}"
  tags: [rabbitmq]
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Wait for RabbitMQ
      ansible.builtin.include_tasks: ../tasks/wait_for_broker.yml

- name: Start
  hosts: "{{ 'rabbitry_starting:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {rabbitry_outcome: the services are ready}
  tasks:
    - &wait
      name: Wait for every service
      rabbitry.stack.services:
        state: started
        other_than: "{{ ansible_facts.rabbitry.left_alone }}"
      when: "'rabbitry_narrowed' not in group_names"

- name: Replace running programs host by host
  ansible.builtin.import_playbook: replace_host_by_host.yml

- name: Start after the turns
  hosts: "{{ 'rabbitry_stale:&rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_outcome: the services are ready}
  tasks:
    - *check_again
    - *wait

- name: Start
  hosts: "{{ 'rabbitry_narrowed' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Wait for the services of the selected parts
      rabbitry.stack.services:
        owner: "{{ item }}"
        state: started
      loop: "{{ ansible_facts.rabbitry.owners }}"
