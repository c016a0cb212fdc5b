# Puts each application's release in use, host by host, for the command `rabbitry_by`: `deploy`, `up` or `rollback`.
# The module rollout replaces a host's workers, judges their tasks, and takes a bad release back there. Then no other host follows.
# `rabbitry_among` narrows the pattern of the hosts.
- name: Workers
  hosts: "{{ 'workers' | rabbitry.stack.known_groups(groups, rabbitry_among | default('')) }}"
  gather_facts: false
  become: true
  serial: "{{ (groups | rabbitry.stack.host_order).turns | map('length') | list }}"
  any_errors_fatal: true
  vars:
    rabbitry_order: "{{ groups | rabbitry.stack.host_order(ansible_play_hosts_all) }}"
    # `up` restarts beat and Flower by their roles.
    rabbitry_replaced: "{{ 'workers' if rabbitry_by == 'up' else rabbitry_order.part }}"
    rabbitry_is_last: "{{ inventory_hostname == rabbitry_order.last }}"
    rabbitry_later: "{{ ansible_play_hosts_all[ansible_play_hosts_all.index(ansible_play_batch | last) + 1 :] if rabbitry_by == 'up' else [] }}"
  tasks:
    - name: Replace the workers
      ansible.builtin.include_tasks: "{{ '../tasks/replace_or_stop.yml' if wiring_goes_back else '../tasks/replace_programs.yml' }}"
      loop: "{{ wiring_replaced_apps }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
