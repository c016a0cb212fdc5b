# Removes a lock that never ends.
- name: Free the lock
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Remove it from the master when it has no time to live
      ansible.builtin.shell: |
        case "$(redis-cli INFO replication)" in *role:slave*) exit 0 ;; esac
        for database in {{ rabbitry_plan.apps | map(attribute='db') | join(' ') }}; do
          [ "$(redis-cli -n "$database" PTTL redbeat::lock)" != -1 ] || redis-cli -n "$database" DEL redbeat::lock
        done
      environment:
        REDISCLI_AUTH: "{{ redis_password }}"
      changed_when: true
