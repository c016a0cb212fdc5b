# Points celery_once to the stack's Redis, then sends the task and deletes its lock.
- name: Keep locks in Redis
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Send the task
      ansible.builtin.command:
        argv: [/tmp/rabbitry-trouble/venv/bin/python, /tmp/rabbitry-trouble/once.py, "redis://:{{ stack_redis_password }}@127.0.0.1:6379/9"]
      no_log: true
      changed_when: true
    - name: Delete the lock
      ansible.builtin.command: redis-cli -n 9 FLUSHDB
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      changed_when: true
    - name: Remove the example
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
