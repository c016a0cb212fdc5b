# Simulates a break-in on a separate Redis without a password, and leaves the same trace in redis.conf.
- name: Write where an intruder would
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0777"
    - name: Let an unprotected Redis write below /etc
      ansible.builtin.shell:
        cmd: |
          runuser -u redis -- redis-server --port 6400 --bind 127.0.0.1 --enable-protected-configs yes \
            --save '' --dir /tmp --pidfile '' --daemonize yes --logfile /tmp/rabbitry-trouble/redis.log
          for _ in $(seq 50); do redis-cli -p 6400 PING && break; done
          redis-cli -p 6400 CONFIG SET dir /etc
          redis-cli -p 6400 CONFIG SET dbfilename crontab
          redis-cli -p 6400 SAVE
          redis-cli -p 6400 SHUTDOWN NOSAVE
      changed_when: true
    - name: Leave the trace in redis.conf
      ansible.builtin.lineinfile:
        path: /etc/redis/redis.conf
        regexp: ^dbfilename
        line: dbfilename crontab
        mode: "0640"
