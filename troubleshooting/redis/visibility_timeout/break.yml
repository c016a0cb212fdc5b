# Lets a task wait longer in a worker than visibility_timeout, over Redis; the worker is then killed.
- name: Wait longer than the visibility timeout
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Write an application whose broker is Redis
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/twice.py
        mode: "0644"
        content: |
          import os
          import time

          import celery

          app = celery.Celery("example", broker=f"redis://:{os.environ['REDISCLI_AUTH']}@127.0.0.1:6379/9")
          app.conf.update(
              broker_transport_options={"visibility_timeout": 2},
              task_acks_late=True,
              worker_prefetch_multiplier=1,
              worker_hijack_root_logger=True,
          )


          @app.task(name="example.long")
          def long() -> None:
              time.sleep(600)
    - name: Let one worker hold the task until it is stopped, and simulate another that was killed 50 minutes ago
      ansible.builtin.shell:
        chdir: /tmp/rabbitry-trouble
        cmd: |
          celery=/opt/rabbitry/venv/bin/celery
          $celery -A twice call --countdown 1200 example.long
          timeout 25 $celery -A twice worker --pool threads --concurrency 1 --loglevel info >twice.log 2>&1
          timeout --signal KILL 8 $celery -A twice worker --pool threads --concurrency 1 --loglevel info
          tag=$(redis-cli -n 9 ZRANGE unacked_index 0 0)
          redis-cli -n 9 ZADD unacked_index XX $(($(date +%s) - 3000)) "$tag"
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      changed_when: true
      failed_when: false
