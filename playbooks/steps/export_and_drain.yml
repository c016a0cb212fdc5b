# Exports the brokers' definitions and lets the workers empty the queues. Without `rabbitry_exports` nothing is exported,
# without `rabbitry_drains` messages are left in the queues. In a cluster the first broker is asked for all.
- name: Export
  ansible.builtin.import_playbook: export_definitions.yml
  when: rabbitry_exports

- name: Safety checks
  hosts: brokers[0]
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Refuse to lose definitions that were not exported
      ansible.builtin.fail:
        msg: "RabbitMQ on host `{{ inventory_hostname }}` did not give its definitions, so nothing was done"
      when: rabbitry_exports and export_kept is skipped
      vars:
        rabbitry_fault_kind: no_export

    - name: Refuse while the broker has a problem
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: check_safe_to_stop
      when: rabbitry_exports

# The names are those of the described stack: {"beats": {host: [service]}, "workers": {host: [service]}}.
- name: Prepare to drain
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Stop beat, so that it sends no more tasks
      rabbitry.stack.services:
        names: "{{ rabbitry_services.beats[inventory_hostname] }}"
        state: stopped
      when: rabbitry_services.beats[inventory_hostname] | default([]) | length > 0

    # An interrupted run may have stopped the workers.
    - name: Start the workers
      rabbitry.stack.services:
        names: "{{ rabbitry_services.workers[inventory_hostname] }}"
        state: started
      when: rabbitry_drains and rabbitry_services.workers[inventory_hostname] | default([]) | length > 0

- name: Drain
  hosts: brokers[0]
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Wait for empty queues
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: wait_until_drained
      when: rabbitry_drains

- name: Stop the workers
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Stop the workers
      rabbitry.stack.services:
        names: "{{ rabbitry_services.workers[inventory_hostname] }}"
        state: stopped
      when: rabbitry_services.workers[inventory_hostname] | default([]) | length > 0

# Tasks that a worker had reserved are back in their queues now, and other programs may have sent new ones.
- name: Check the queues
  hosts: brokers[0]
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check that the queues are still empty
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: wait_until_drained
      when: rabbitry_drains
