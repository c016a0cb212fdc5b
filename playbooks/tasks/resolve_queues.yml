# Fits the plan to what this run has found in the applications: their queues, limits and pools.
- name: Check whether the applications' settings change the plan
  ansible.builtin.set_fact:
    rabbitry_refit: "{{ rabbitry_plan | rabbitry.stack.plan_differences(lookup('rabbitry.stack.plan')) }}"
  no_log: true
  changed_when: false

- name: Plan again
  ansible.builtin.import_tasks: keep_plan.yml
