# Updates queues and workers that the inventory does not declare, by the queues that this run has found in the applications.
- name: Remember that queues were found
  ansible.builtin.set_fact:
    rabbitry_new_queues: true
  changed_when: false

- name: Plan again
  ansible.builtin.import_tasks: keep_plan.yml
