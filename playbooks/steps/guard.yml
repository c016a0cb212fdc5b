# Refuses the stack of another environment. Every playbook begins with this step, before it reads a password or changes a host.
# A host is asked once in a run.
- name: Environment
  hosts: brokers:backends:workers:scheduler:dashboard:!rabbitry_guarded
  gather_facts: false
  become: true
  any_errors_fatal: "{{ rabbitry_all_or_none | default(true) }}"
  tasks:
    - name: Refuse tags, which would skip all tasks
      rabbitry.stack.guard:
        tags_only: true
      run_once: true
      when: "'all' not in ansible_run_tags or ansible_skip_tags | length > 0"
      tags: [always]

    - name: Refuse the stack of another environment
      rabbitry.stack.guard:
        env: "{{ stack_env }}"
        directory: "{{ stack_state_dir }}"
        project: "{{ wiring_project if wiring_contained else '' }}"
        part: "{{ rabbitry_part | default('') }}"
        any_environment: "{{ guard_leaves or guard_takes_containers }}"
      vars:
        # An inventory without servers is no stack. It names hosts that leave their stack, for `destroy`.
        guard_leaves: >-
          {{ rabbitry_destroys | default(false) and not wiring_contained
            and not (groups.brokers | default([]) or groups.backends | default([]) or stack_broker_url or stack_backend_url) }}
        guard_takes_containers: "{{ rabbitry_new_passwords | default(false) and wiring_contained }}"

    # A playbook that looks at the host and takes over its passwords plans after that.
    - name: Plan
      when: not rabbitry_plans_later | default(false)
      block:
        - name: Check the model
          rabbitry.stack.model:
          when: not rabbitry_tolerant | default(false)

        - name: Store the plan for this run
          ansible.builtin.import_tasks: ../tasks/keep_plan.yml

    - name: Record that the environment was checked
      ansible.builtin.group_by:
        key: rabbitry_guarded
      changed_when: false
