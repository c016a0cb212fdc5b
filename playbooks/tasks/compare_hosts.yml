# The part of validate.yml that concerns the hosts together.
- name: Compare the hosts
  rabbitry.stack.together:
    hosts: "{{ ansible_play_hosts }}"
    rebuilds: "{{ rabbitry_rebuilds | default(false) | bool }}"
  run_once: true
  when: ansible_play_hosts | length > 1

- name: Return the pending package upgrades to the command
  ansible.builtin.set_stats:
    data:
      rabbitry_answers: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['ansible_facts', 'rabbitry', 'newer']))) }}"
  run_once: true
  when: rabbitry_upgrade | default(false)

- name: Adjust the roles to the hosts that are left out
  ansible.builtin.set_fact:
    rabbitry_stands_in: >-
      {{ validate_app_hosts[:1] is subset(rabbitry_without)
        and (validate_app_hosts | reject('in', rabbitry_without) | list)[:1] == [inventory_hostname] }}
    __rabbitmq_absent: "{{ groups.brokers | default([]) | select('in', rabbitry_without) | list }}"
  vars:
    validate_app_hosts: "{{ groups.workers | default([]) + groups.scheduler | default([]) + groups.dashboard | default([]) }}"
  when: rabbitry_without is defined
