# Replaces an application's programs host by host if its workers run. Workers accept no more tasks, end their current
# ones, restart, and must consume their queues before the next host follows. If a host fails, the run ends, and the next run
# continues there. After the first host, a tenth of the hosts is replaced at a time if there are 20 or more.
- name: Workers, in their turn
  hosts: "{{ 'workers:&rabbitry_stale:&rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  order: sorted
  serial: [1, 10%]
  any_errors_fatal: true
  vars:
    rabbitry_later: "{{ ansible_play_hosts_all[ansible_play_hosts_all.index(ansible_play_batch | last) + 1 :] }}"
  tasks:
    - name: Write the definitions of the workers
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_worker
        tasks_from: describe
      loop: "{{ wiring_released_apps }}"
      loop_control: &loop
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars: &app
        wiring_app: "{{ rabbitry_each_app }}"

    - name: Replace the workers
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: replace_in_turn
      loop: "{{ wiring_released_apps }}"
      loop_control: *loop
      vars: *app

# Beat comes last, because it may send tasks that only the new workers know.
- name: Beat and Flower, in their turn
  hosts: "{{ 'scheduler:dashboard:&rabbitry_stale:&rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Use the new release on hosts without workers
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: replace_in_turn
      loop: "{{ wiring_released_apps }}"
      loop_control: *loop
      vars: *app
      when: "'workers' not in group_names"

    - name: Run the beat of each application
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_beat
        tasks_from: services
      loop: "{{ wiring_released_apps }}"
      loop_control: *loop
      vars: *app
      when: "'celery_beat' in ansible_facts.rabbitry.roles"

    - name: Run the Flower of each application
      ansible.builtin.include_role:
        name: rabbitry.stack.flower
        tasks_from: services
      loop: "{{ wiring_released_apps }}"
      loop_control: *loop
      vars: *app
      when: "'flower' in ansible_facts.rabbitry.roles"
