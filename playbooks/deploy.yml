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
  vars:
    wiring_app: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | first }}"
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

- name: Replace the workers
  ansible.builtin.import_playbook: steps/replace_workers.yml
  vars: {rabbitry_by: deploy}

# The command has a last check of its own, which sees these runs too.
- name: Verdict
  hosts: "{{ 'workers:!rabbitry_stopped' | rabbitry.stack.known_groups(groups) if not lookup('ansible.builtin.env', 'RABBITRY_BY_COMMAND') else '!all' }}"
  gather_facts: false
  tasks:
    - name: Check whether any task has succeeded
      ansible.builtin.group_by:
        key: rabbitry_without_success
      changed_when: false
      when: 0 < deploy_runs | sum(attribute='failed') == deploy_runs | sum(attribute='ended')
      vars:
        deploy_runs: >-
          {{ ansible_play_hosts | map('extract', hostvars, ['__celery_app_rollout', 'judged']) | map('dict2items') | flatten | map(attribute='value') }}

- name: Replace beat and Flower
  ansible.builtin.import_playbook: steps/replace_beat_and_flower.yml
  vars: {rabbitry_by: deploy, rabbitry_among: "!rabbitry_stopped"}

- name: Take the settings of a bad release back
  ansible.builtin.import_playbook: steps/take_earlier_settings.yml
  vars: {rabbitry_earlier: true, rabbitry_among: "&rabbitry_refitting:&rabbitry_stopped:!rabbitry_given_up"}

- name: Take a bad release back
  ansible.builtin.import_playbook: steps/take_back.yml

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

- name: No success
  hosts: "{{ 'rabbitry_without_success' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  tasks:
    - name: Report the failure of a release that stays in use
      ansible.builtin.fail:
        msg: no task has succeeded on the new workers
