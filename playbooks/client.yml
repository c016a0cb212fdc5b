# Writes what the roles give to each application, for `env` and `dev`. Connects to no host, and needs no root.
- name: Client
  hosts: workers:brokers:backends:scheduler:dashboard
  gather_facts: false
  become: false
  run_once: true
  tasks:
    - name: Store the plan for this run
      ansible.builtin.import_tasks: tasks/keep_plan.yml

    - name: Describe the applications
      ansible.builtin.include_tasks: tasks/client_application.yml
      loop: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_client) }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        wiring_app: "{{ rabbitry_each_app }}"
