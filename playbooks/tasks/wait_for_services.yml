# The host's record must include the queues that this run has found in the applications. Services start meanwhile.
- name: Check the host again
  rabbitry.stack.preflight:
    full: true
    only: "{{ rabbitry_only | default('') }}"
  vars: {rabbitry_by_tags: true}
  when: rabbitry_refit.roles | default(false)

- name: Wait for every service
  rabbitry.stack.services:
    state: started
    other_than: "{{ ansible_facts.rabbitry.left_alone }}"
  when: "'rabbitry_narrowed' not in group_names"
