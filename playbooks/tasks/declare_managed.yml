# Declares what the applications need at a managed broker; with `managed_plans` it only compares.
- name: Declare the stack's objects at the broker
  rabbitry.stack.managed_objects:
    directory: "{{ stack_state_dir }}"
    plans: "{{ managed_plans | default(false) }}"
    hosts: "{{ rabbitry_plan.broker.hosts }}"
    port: "{{ rabbitry_plan.broker.port }}"
    tls: "{{ rabbitry_plan.broker.tls }}"
    ca: "{{ rabbitry_plan.broker.trusted }}"
    logins: "{{ rabbitry_plan.apps | rabbitry.stack.app_logins }}"
    api: "{{ rabbitry_plan.broker.api }}"
    api_username: "{{ rabbitry_plan.accounts.users.admin }}"
    api_password: "{{ rabbitry_plan.accounts.passwords.admin }}"
    definitions: "{{ wiring_objects }}"
  check_mode: "{{ ansible_check_mode or managed_plans | default(false) }}"
  register: managed_objects
  run_once: true
