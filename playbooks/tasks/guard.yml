# Refuses the stack of another environment. Every playbook begins with these tasks, before it reads a password or changes a host.
- name: Prepare a run by hand
  ansible.builtin.include_tasks: plain_ansible.yml
  run_once: true
  when: not lookup('ansible.builtin.env', 'RABBITRY_BY_COMMAND')
  tags: [always]

- name: Refuse the stack of another environment
  rabbitry.stack.guard:
    env: "{{ stack_env }}"
    directory: "{{ stack_state_dir }}"
    project: "{{ wiring_project if wiring_contained else '' }}"
    part: "{{ rabbitry_part | default('') }}"
    any_environment: "{{ guard_leaves or guard_takes_containers }}"
    labels: "{{ guard_labels | default(omit) }}"
  vars:
    # An inventory without servers is no stack. It names hosts that leave their stack, for `destroy`.
    guard_leaves: >-
      {{ rabbitry_destroys | default(false) and not wiring_contained
        and not (groups.brokers | default([]) or groups.backends | default([]) or stack_broker_url or stack_backend_url) }}
    guard_takes_containers: "{{ rabbitry_new_passwords | default(false) and wiring_contained }}"
  register: guard_result
