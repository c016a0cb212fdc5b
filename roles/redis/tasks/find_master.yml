---
- name: Find out whether this Redis is the master
  rabbitry.stack.redis_member: "{{ __redis_member_arguments }}"
  register: __redis_replication

# A sentinel with the new password must be accepted by every Redis. Otherwise it would start a failover.
- name: Accept the new and the former password
  rabbitry.stack.redis_settings:
    owner: redis
    service: redis-server
    host: "{{ __redis_host }}"
    port: "{{ redis_port }}"
    password: "{{ redis_password }}"
    former_password: "{{ redis_former_password }}"
    keep_former: true
    replicates: true
    settings: ""
    timeout: "{{ redis_start_timeout }}"
  when: redis_former_password not in ['', redis_password] and __redis_replication.answers

# With these groups a playbook can restart the replicas before the master.
- name: Group the master and its replicas
  ansible.builtin.group_by:
    key: "{{ __redis_replication.master | ternary('redis_master', 'redis_follower') }}"
  changed_when: false
