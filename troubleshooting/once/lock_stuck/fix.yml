# Deletes the locks of celery_once in every database of Redis.
- name: Delete locks
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Delete them
      ansible.builtin.shell:
        executable: /bin/bash
        cmd: |
          set -o pipefail
          redis() { redis-cli -h {{ rabbitry_plan.described_stack.backend_host | quote }} -p {{ stack_redis_port }} "$@"; }
          redis INFO keyspace | sed -n 's/^db\([0-9]*\):.*/\1/p' | while read -r database; do
            redis -n "$database" --scan --pattern 'qo_*' | while read -r key; do
              redis -n "$database" UNLINK "$key"
            done
          done
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      changed_when: true
    - name: Remove the example
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
