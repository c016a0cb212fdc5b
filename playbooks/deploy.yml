# Deploys a new release of an application to a running stack. First every host builds the release, while the old one runs.
# Then workers are replaced one after another, so that a queue with several consumers always has one.
- name: Check everything first
  ansible.builtin.import_playbook: validate.yml
- name: Begin
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: deploy

- name: Build
  hosts: workers:scheduler:dashboard
  gather_facts: false
  become: true
  # If the build fails on one host, no host uses the new release.
  any_errors_fatal: true
  vars:
    wiring_app: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | first }}"
  tasks:
    - name: Build the release without using it
      block:
        - name: Application
          ansible.builtin.import_role:
            name: rabbitry.stack.celery_app
            tasks_from: build_release
      always:
        # The running services were not changed, even if the build has failed.
        - name: Seal the host as it was
          rabbitry.stack.seal:
            env: "{{ stack_env }}"
            digest: "{{ ansible_facts.rabbitry.sealed.digest }}"

- name: Workers
  hosts: workers
  gather_facts: false
  become: true
  # One host first, then one at a time, or a tenth of them with 20 hosts or more.
  serial: [1, 10%]
  any_errors_fatal: true
  vars:
    wiring_app: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | first }}"
  tasks:
    - name: Workers
      ansible.builtin.import_role:
        name: rabbitry.stack.celery_app
        tasks_from: replace_programs

# Beat comes last, because it may send tasks that only the new workers know.
- name: Beat and Flower
  hosts: scheduler:dashboard
  gather_facts: false
  become: true
  vars:
    wiring_app: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | first }}"
  tasks:
    - name: Beat and Flower
      ansible.builtin.import_role:
        name: rabbitry.stack.celery_app
        tasks_from: replace_beat_and_flower

- name: Seal
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Record that the host has the new release
      rabbitry.stack.seal:
        env: "{{ stack_env }}"
        digest: "{{ ansible_facts.rabbitry.digest }}"

- name: End
  ansible.builtin.import_playbook: steps/end_change.yml
