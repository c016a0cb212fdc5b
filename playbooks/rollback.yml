# Puts an older release in use again. `rabbitry_pairs` has the release and the virtual environment for each host. The source
# is not read, because a rollback must work even if the source is broken or missing.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
- name: Lock the hosts
  ansible.builtin.import_playbook: steps/begin_change.yml
  vars:
    rabbitry_verb: rollback

- name: Inspect the hosts
  hosts: workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Inspect the host
      rabbitry.stack.probe:
      register: rollback_probe

    - name: Store the facts of the host for the roles
      ansible.builtin.set_fact:
        rabbitry: "{{ rollback_probe.facts }}"
        cacheable: true

    - name: Store the plan for this run
      ansible.builtin.import_tasks: tasks/keep_plan.yml

- name: Go back
  ansible.builtin.import_playbook: steps/go_back.yml

- name: Unlock the hosts
  ansible.builtin.import_playbook: steps/end_change.yml
