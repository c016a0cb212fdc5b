# Ends a play that changes one host after another, and names the hosts that were not changed. For use in a `rescue`.
---
- name: Stop the run, and name the hosts that were not changed
  ansible.builtin.fail:
    msg: >-
      {{ 'nothing was restarted on ' ~ next_hosts | join(', ') ~ ' yet' if next_hosts
        else 'this was the last host, and the others are done' }}
  vars:
    next_hosts: "{{ ansible_play_hosts_all[ansible_play_hosts_all.index(inventory_hostname) + 1 :] }}"
