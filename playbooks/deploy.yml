# Deploys a new release of an application to a running stack. First every host builds the release, while the old one runs.
# Then workers are replaced one after another. While one finishes long tasks, a temporary worker consumes its queues.
- name: Check everything first
  ansible.builtin.import_playbook: validate.yml
  vars: {rabbitry_ships: true}

- name: Build
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  # If the build fails on one host, no host uses the new release.
  any_errors_fatal: true
  vars: &app
    wiring_app: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | first }}"
    # Beat may send tasks that only the new workers know, so it waits for those of other hosts.
    deploy_has_all_workers: "{{ groups.workers | default([]) == [inventory_hostname] }}"
  tasks:
    - name: Mark the host as busy
      rabbitry.stack.seal:
        state: busy
        verb: deploy

    - name: Build the release without using it
      when: group_names | intersect(['workers', 'scheduler', 'dashboard']) | length > 0
      block:
        - name: Build the release
          ansible.builtin.import_role:
            name: rabbitry.stack.celery_app
            tasks_from: build_release
          vars:
            celery_app_build_release_arguments:
              writes_settings: false
              reads_source: true
              stands_in: "{{ rabbitry_stands_in | default(false) }}"
      always:
        # The running services were not changed, even if the build has failed.
        - name: Record that the host still has the old release
          rabbitry.stack.seal:
            env: "{{ stack_env }}"
            digest: "{{ ansible_facts.rabbitry.sealed.digest }}"

    - name: Share the import's result with the other hosts
      ansible.builtin.import_tasks: tasks/group_by_import.yml

- name: Fit the stack to the release
  ansible.builtin.import_playbook: steps/fit_to_release.yml

- name: Workers
  hosts: workers
  gather_facts: false
  become: true
  # One host first, then one at a time, or a tenth of them with 20 hosts or more.
  serial: [1, 10%]
  any_errors_fatal: true
  vars: *app
  tasks:
    - name: Replace the workers
      ansible.builtin.import_role:
        name: rabbitry.stack.celery_app
        tasks_from: replace_programs
      vars:
        celery_app_replace_programs_arguments:
          by: deploy
          part: "{{ 'all' if deploy_has_all_workers | default(false) else 'workers' }}"

    - name: Return what was judged to the command
      ansible.builtin.set_stats:
        data:
          rabbitry_answers: "{{ {inventory_hostname: {'judged': __celery_app_rollout.judged,
            'failed_before': __celery_app_rollout.failed_before}} }}"
      when: __celery_app_rollout.judged | default({}) | length > 0 or __celery_app_rollout.failed_before | default([]) | length > 0

- name: Beat and Flower
  hosts: scheduler:dashboard
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: *app
  tasks:
    - name: Replace beat and Flower
      ansible.builtin.import_role:
        name: rabbitry.stack.celery_app
        tasks_from: replace_programs
      vars:
        celery_app_replace_programs_arguments:
          by: deploy
          part: others
      when: not deploy_has_all_workers

- name: Unlock the hosts
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Record that the host has the new release
      rabbitry.stack.seal:
        env: "{{ stack_env }}"
        digest: "{{ ansible_facts.rabbitry.digest }}"
        verb: deploy
        frees: true
