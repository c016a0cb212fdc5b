---
- name: Settings of the running Redis are as declared
  rabbitry.stack.redis_settings:
    owner: redis
    service: redis-server
    host: "{{ __redis_host }}"
    port: "{{ redis_port }}"
    password: "{{ redis_password }}"
    former_password: "{{ redis_former_password }}"
    keep_former: "{{ __redis_changing_over | default(false) }}"
    default_login: "{{ redis_default_login }}"
    users: "{{ __redis_users }}"
    settings: "{{ lookup('ansible.builtin.template', 'etc/redis/redis.conf.j2') }}"
    replicates: "{{ __redis_replicated }}"
    restart: "{{ redis_restart }}"
    ledgers: "{{ redis_ledger_dir or omit }}"
    timeout: "{{ redis_start_timeout }}"
