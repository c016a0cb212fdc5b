# Puts the tools on PATH again, as `up` does, and into the startup files of a caller whose shell lacks them.
- name: Put the tools on PATH
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Detect the platform
      ansible.builtin.setup:
        gather_subset: [min]
    - name: Restore PATH in the shells' startup files
      ansible.builtin.import_role:
        name: rabbitry.stack.shell_path
      vars:
        # A finding about the caller's own shell has their account as its subject.
        __shell_path_asking: "{{ rabbitry_subjects | default([]) }}"
