# Entry point, also used by main: Redis accepts the former password beside the new one, until the caller runs the entry point
# `settings`. The users of applications are added here too, before a service needs them.
---
- name: Accept the new and the former password
  ansible.builtin.import_tasks: settings.yml
  vars:
    # The default login comes at once, since a service may need it to start. Redis cannot have a password for its user beside it.
    __redis_changing_over: "{{ __redis_clients_left_out | default(false) or not (redis_default_login | bool and redis_default_login_changes | bool) }}"
  when: redis_former_password not in ['', redis_password] or redis_default_login_changes | bool or redis_users | length > 0
