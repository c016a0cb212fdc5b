# Waits for the services that `site` has started, and replaces those that several hosts run.
- name: Start
  hosts: "{{ 'rabbitry_rabbitmq' | rabbitry.stack.known_groups(groups) }}"
  tags: [rabbitmq]
  gather_facts: false
  become: true
  any_errors_fatal: &stops "{{ groups.rabbitry_in_turn | default([]) | length > 0 }}"
  tasks:
    - name: Wait for RabbitMQ
      ansible.builtin.include_tasks: ../tasks/wait_for_broker.yml

- name: Start
  hosts: "{{ 'rabbitry_stale:!rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: *stops
  vars: {rabbitry_outcome: the services are ready}
  tasks:
    - name: Wait for the services
      ansible.builtin.import_tasks: ../tasks/wait_for_services.yml

- name: Replace running programs host by host
  ansible.builtin.import_playbook: replace_host_by_host.yml

- name: Start after the turns
  hosts: "{{ 'rabbitry_stale:&rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_outcome: the services are ready}
  tasks:
    - name: Wait for the replaced services
      ansible.builtin.import_tasks: ../tasks/wait_for_services.yml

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
