# Writes a lock that never expires.
- name: Hold the lock
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Set the lock on the master, without an expiry time
      ansible.builtin.shell: |
        case "$(redis-cli INFO replication)" in *role:slave*) exit 0 ;; esac
        redis-cli SET redbeat::lock nobody
      environment:
        REDISCLI_AUTH: "{{ redis_password }}"
      changed_when: true
