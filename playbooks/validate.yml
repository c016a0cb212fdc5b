# Runs all checks on every host before anything is changed, and reports all faults at once. Then it puts each host into a group
# for each step that has work there: a play without hosts costs nothing, and a task that is skipped does.
- name: Preflight
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {rabbitry_outcome: all checks passed}
  tasks:
    - name: Check that the host belongs to this environment
      ansible.builtin.import_tasks: tasks/guard.yml
      vars:
        guard_labels: "{{ stack_apps | select('mapping') | map(attribute='name', default='') | map('string') | list if stack_apps is sequence else [] }}"

    - name: Take over the passwords of an existing stack
      ansible.builtin.include_tasks: tasks/take_over_passwords.yml
      when: guard_result.knows_more | default(true) or rabbitry_fetches | default(false)

    - name: Check the model and the host
      rabbitry.stack.preflight:
        full: "{{ rabbitry_full | default(false) }}"
        only: "{{ rabbitry_only | default('') }}"
        deploys: "{{ rabbitry_app | default('') }}"
        ships: "{{ rabbitry_ships | default(false) }}"
        any_commit: "{{ rabbitry_any_commit | default(false) }}"
        keeps_releases: "{{ rabbitry_keeps_releases | default(false) }}"
        rebuilds: "{{ rabbitry_rebuilds | default(false) }}"
        upgrades: "{{ rabbitry_upgrade | default(false) }}"

    - name: Compare the hosts
      ansible.builtin.include_tasks: tasks/compare_hosts.yml
      when: ansible_play_hosts | length > 1 or rabbitry_upgrade | default(false) or rabbitry_without is defined

    - name: Store the plan for this run
      ansible.builtin.import_tasks: tasks/keep_plan.yml

    # One call can name several groups only as the parents of one, which is the host's own.
    - name: Group the hosts by the work that they need
      ansible.builtin.group_by:
        key: "rabbitry_host_{{ groups.all.index(inventory_hostname) }}"
        parents: "{{ ['rabbitry_guarded'] + ansible_facts.rabbitry | rabbitry.stack.work_groups(rabbitry_plan, group_names, stack_watch) }}"
      changed_when: false
