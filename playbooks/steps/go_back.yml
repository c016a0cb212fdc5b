# The way back, for `rollback` and after each failed deployment. `rabbitry_pairs` has the release and the virtual environment
# for each host; without it the hosts take back what this run has put in use.
- name: Replace the workers
  ansible.builtin.import_playbook: replace_workers.yml
  vars: {rabbitry_by: rollback}

- name: Replace beat and Flower
  ansible.builtin.import_playbook: replace_beat_and_flower.yml
  vars: {rabbitry_by: rollback}
