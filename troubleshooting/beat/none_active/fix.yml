# Removes a lock that never expires.
- name: Release beat's lock
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Delete the lock on the master if it never expires
      ansible.builtin.shell: |
        case "$(redis-cli INFO replication)" in *role:slave*) exit 0 ;; esac
        for database in {{ rabbitry_plan.apps | map(attribute='db') | join(' ') }}; do
          [ "$(redis-cli -n "$database" PTTL redbeat::lock)" != -1 ] || redis-cli -n "$database" DEL redbeat::lock
        done
      environment:
        REDISCLI_AUTH: "{{ redis_password }}"
      changed_when: true
