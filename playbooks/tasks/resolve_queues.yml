# Fits the plan to what this run has found in the applications: their queues, limits and pools. The loop makes the plan once.
- name: Update the plan, and note what the applications' settings have changed
  ansible.builtin.set_fact:
    rabbitry_refit: "{{ rabbitry_plan | rabbitry.stack.plan_differences(refit_plan) }}"
    rabbitry_plan: "{{ refit_plan }}"
  loop: "{{ query('rabbitry.stack.plan') }}"
  loop_control:
    loop_var: refit_plan
    label: the plan
  no_log: true
  changed_when: false
