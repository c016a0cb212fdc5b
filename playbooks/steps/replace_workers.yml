# Puts each application's release in use, host by host, for the command `rabbitry_by`: `deploy`, `up` or `rollback`.
# The module rollout replaces a host's workers, judges their tasks, and takes a bad release back there. Then no other host follows.
- name: Workers
  hosts: "{{ 'workers:&rabbitry_stale:&rabbitry_in_turn' | rabbitry.stack.known_groups(groups) if rabbitry_by | default('') == 'up' else 'workers' }}"
  gather_facts: false
  become: true
  # One host first, then one at a time, or a tenth of them with 20 hosts or more.
  serial: [1, 10%]
  any_errors_fatal: "{{ rabbitry_by | default('') != 'rollback' }}"
  vars:
    rabbitry_later: "{{ ansible_play_hosts_all[ansible_play_hosts_all.index(ansible_play_batch | last) + 1 :] if rabbitry_by == 'up' else [] }}"
  tasks:
    - name: Write the definitions of the workers
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_worker
        tasks_from: describe
      loop: "{{ wiring_released_apps if rabbitry_by == 'up' else [] }}"
      loop_control: &loop
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        wiring_app: "{{ rabbitry_each_app }}"

    - name: Replace the workers
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: replace_programs
      loop: "{{ wiring_released_apps if rabbitry_by == 'up' else rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) }}"
      loop_control: *loop
      vars:
        wiring_app: "{{ rabbitry_each_app }}"
        celery_app_replace_programs_arguments:
          by: "{{ rabbitry_by }}"
          # Beat may send tasks that only the new workers know, so it waits for those of other hosts. `up` restarts it by its role.
          part: "{{ 'all' if rabbitry_by != 'up' and groups.workers | length == 1 else 'workers' }}"
      when: rabbitry_by != 'rollback' or inventory_hostname in rabbitry_pairs
