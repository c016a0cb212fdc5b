# Builds each application's release, virtual environment and settings on all of its hosts, without starting a process. The
# release must be importable on every host before running services are changed.
- name: Application
  hosts: workers:scheduler:dashboard:&rabbitry_stale
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Set the applications up
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: build_for_site
      loop: "{{ rabbitry_plan.apps }}"
      loop_control:
        loop_var: rabbitry_each_app
        label: "{{ rabbitry_each_app.label }}"
      vars:
        wiring_app: "{{ rabbitry_each_app }}"

- name: Queues of the applications
  hosts: rabbitry_stale
  gather_facts: false
  tasks:
    - name: Declare and consume queues that were found in an application
      ansible.builtin.include_tasks: ../tasks/resolve_queues.yml
      when: groups['rabbitry_stale'] | map('extract', hostvars, ['ansible_facts', 'rabbitry_new_queues']) | select('defined') | list | length > 0
