# Entry point, also used by main: Redis accepts the former password beside the new one, until the caller runs the entry point
# `settings`.
---
- name: Accept the new and the former password
  ansible.builtin.import_tasks: settings.yml
  vars:
    __redis_changing_over: true
  when: redis_former_password not in ['', redis_password] or redis_default_login_changes | bool
