# Follows replace_workers.yml for `deploy` and `rollback`, which has done this on a host that has all workers.
- name: Beat and Flower
  hosts: "scheduler:dashboard:{{ '!workers' if groups.workers | default([]) | length == 1 else 'scheduler' }}"
  gather_facts: false
  become: true
  any_errors_fatal: "{{ rabbitry_by | default('') != 'rollback' }}"
  tasks:
    - name: Replace beat and Flower
      ansible.builtin.import_role:
        name: rabbitry.stack.celery_app
        tasks_from: replace_programs
      vars:
        wiring_app: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | first }}"
        celery_app_replace_programs_arguments:
          by: "{{ rabbitry_by }}"
          part: others
      when: rabbitry_by != 'rollback' or inventory_hostname in rabbitry_pairs
