# Stops the sentinels, and makes every Redis a master.
- name: Leave Redis without sentinels
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Stop the service
      ansible.builtin.systemd_service:
        name: redis-sentinel
        state: stopped
    - name: Make each Redis a master
      ansible.builtin.command: redis-cli REPLICAOF NO ONE
      environment:
        REDISCLI_AUTH: "{{ redis_password }}"
      changed_when: true
