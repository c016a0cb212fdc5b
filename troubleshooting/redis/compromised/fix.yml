# Only undoes `break.yml`. A host that was really broken into must be reinstalled, not repaired.
- name: Remove the trace
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Name the declared file again
      ansible.builtin.lineinfile:
        path: /etc/redis/redis.conf
        regexp: ^dbfilename
        line: dbfilename dump.rdb
        mode: "0640"
    - name: Remove the example
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
