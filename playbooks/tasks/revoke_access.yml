# Deletes the users and permissions that are no longer declared, unless the role has just found none.
- name: Take back the access that is no longer declared
  ansible.builtin.include_role:
    name: rabbitry.stack.rabbitmq
    tasks_from: revoke_access
    rolespec_validate: false
  when: __rabbitmq_declared.has_undeclared_access | default(true)
