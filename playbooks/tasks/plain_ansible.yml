# What a command of Rabbitry settles before it starts Ansible: a run by hand may have tags, and any inventory.
- name: Check the tags
  rabbitry.stack.guard:
    tags_only: true
  run_once: true
  tags: [always]

# The hosts record their deployments under this name, by which they find what to take back.
- name: Name the run
  ansible.builtin.set_fact:
    rabbitry_run: "{{ now(fmt='%Y%m%d-%H%M%S-%f') }}"
  run_once: true

# Hosts outside of `--limit` too, whose addresses the others need.
- name: Give the hosts the defaults of the stack's variables
  rabbitry.stack.defaults:
    host: "{{ rabbitry_each_host }}"
  loop: "{{ groups | rabbitry.stack.stack_hosts }}"
  loop_control:
    loop_var: rabbitry_each_host
  changed_when: false
