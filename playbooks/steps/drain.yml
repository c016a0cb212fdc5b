# Stops beat and waits until the workers have ended all tasks, for `rabbitry_drain` seconds at most.
- name: Beat
  hosts: scheduler
  gather_facts: false
  become: true
  tasks:
    - name: Stop beat, so that it sends no more tasks
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('beat') }}"
        state: stopped
      when: rabbitry_plan.apps | rabbitry.stack.app_services('beat') | length > 0

- name: Drain
  hosts: brokers:backends
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    # Both are asked: the inventory may name another broker already than the one that runs.
    - name: Wait for empty queues
      rabbitry.stack.probe:
        brokers:
          kinds: [rabbitmq, redis]
          settle: 6 # RabbitMQ counts what is in a quorum queue every five seconds
          username: "{{ stack_admin_user }}"
          password: "{{ rabbitry_plan.accounts.passwords.admin }}"
          backend_password: "{{ rabbitry_plan.redis.password }}"
          apps: "{{ rabbitry_plan.apps }}"
      register: drain_seen
      until: drain_seen.facts.tasks_left | length == 0
      retries: "{{ [1, rabbitry_drain | int // 2] | max }}"
      delay: 2
      failed_when: false

    - name: Refuse to stop the workers while tasks wait
      ansible.builtin.assert:
        that: drain_seen.facts.tasks_left | length == 0
        fail_msg: >-
          tasks still wait on host {{ inventory_hostname }}: {{ drain_seen.facts.tasks_left | to_json }}; hint: ./inv down --drain
          {{ 2 * rabbitry_drain | int }}
        quiet: true
