# The first step of each playbook that does not begin with validate.yml. It leaves out the hosts that were checked in this run.
- name: Environment
  hosts: "{{ 'brokers:backends:workers:scheduler:dashboard:!rabbitry_guarded' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Check that the host belongs to this environment
      ansible.builtin.import_tasks: ../tasks/guard.yml

    # A playbook that looks at the host and takes over its passwords plans after that.
    - name: Make the plan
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
