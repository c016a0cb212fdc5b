# Replaces an application's programs host by host if its workers run. If a host fails, the run ends, and the next run continues there.
- name: Flower
  hosts: "{{ 'rabbitry_without_events:&rabbitry_stale:&rabbitry_in_turn' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Restart each Flower that must no longer switch task events on
      ansible.builtin.include_role:
        name: rabbitry.stack.flower
        tasks_from: end_events
      loop: "{{ wiring_released_apps }}"
      loop_control: &loop
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        service_wait: false
        wiring_app: "{{ rabbitry_each_app }}"
      when: not wiring_app_roles.flower.task_events

- name: Replace the workers
  ansible.builtin.import_playbook: replace_workers.yml
  vars: {rabbitry_by: up, rabbitry_among: "&rabbitry_stale:&rabbitry_in_turn"}

- name: Take a bad release back
  ansible.builtin.import_playbook: take_back.yml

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
        tasks_from: replace_programs
      loop: "{{ wiring_released_apps }}"
      loop_control: *loop
      vars:
        wiring_app: "{{ rabbitry_each_app }}"
        celery_app_replace_programs_arguments: {by: up, part: workers, is_last: false}
      when: "'workers' not in group_names"

    - name: Run the beat of each application
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_beat
        tasks_from: services
      loop: "{{ wiring_released_apps }}"
      loop_control: *loop
      vars: &app
        wiring_app: "{{ rabbitry_each_app }}"
      when: "'celery_beat' in ansible_facts.rabbitry.roles"

    - name: Run the Flower of each application
      ansible.builtin.include_role:
        name: rabbitry.stack.flower
        tasks_from: services
      loop: "{{ wiring_released_apps }}"
      loop_control: *loop
      vars: *app
      when: "'flower' in ansible_facts.rabbitry.roles"
