# Reads when beat last sent each entry of its schedule, for a backup. With `rabbitry_history` it restores these times.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml

- name: History of beat
  hosts: scheduler
  gather_facts: false
  become: true
  tasks:
    - name: Inspect the host
      rabbitry.stack.probe:
      register: history_probe
      when: not wiring_contained

    - name: Store the facts of the host for the roles
      ansible.builtin.set_fact:
        rabbitry: "{{ history_probe.facts }}"
        cacheable: true
      when: not wiring_contained

    - name: Read or restore the history of each application
      ansible.builtin.include_tasks: tasks/beat_history.yml
      loop: "{{ rabbitry_plan.apps | selectattr('beat') }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        wiring_app: "{{ rabbitry_each_app }}"
