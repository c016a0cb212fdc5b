# Runs the commands of new releases, such as migrations, which may need broker and backend.
- name: Run the commands on all hosts or on none
  any_errors_fatal: true
  block:
    - name: Wait for broker and backend
      rabbitry.stack.services:
        names: "{{ (rabbitry_plan.groups | intersect(['brokers']) | map('replace', 'brokers', 'rabbitmq-server'))
          + (rabbitry_plan.groups | intersect(['backends']) | map('replace', 'backends', 'redis-server')) }}"
        state: started
      # In check mode no service was started on a new host.
      when: not ansible_check_mode and rabbitry_plan.groups | intersect(['brokers', 'backends']) | length > 0

    - name: Run the commands and use the release
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: run_release_commands
      loop: "{{ rabbitry_plan.apps | rejectattr('label', 'in', rabbitry_plan.kept) }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        wiring_app: "{{ rabbitry_each_app }}"
        celery_app_run_release_commands_arguments:
          repairs: "{{ rabbitry_repairs | default(false) and rabbitry_each_app.label not in ansible_facts.rabbitry.replaced | default([]) }}"
          in_turn: "{{ 'rabbitry_in_turn' in group_names }}"
          stands_in: "{{ rabbitry_stands_in | default(false) }}"
      when: "'celery_app' in ansible_facts.rabbitry.roles and wiring_app.release_commands | length > 0"
