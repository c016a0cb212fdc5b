# What a command of Rabbitry settles before it starts Ansible: a run by hand may have tags, and any inventory.
- name: Check the tags
  rabbitry.stack.guard:
    tags_only: true
  run_once: true
  tags: [always]

# Hosts outside of `--limit` too, whose addresses the others need.
- name: Give the hosts the defaults of the stack's variables
  rabbitry.stack.defaults:
    host: "{{ rabbitry_each_host }}"
  loop: "{{ groups | rabbitry.stack.stack_hosts }}"
  loop_control:
    loop_var: rabbitry_each_host
  changed_when: false
