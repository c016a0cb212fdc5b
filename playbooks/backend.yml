# The part of `site` that runs the role redis, for a playbook of your own that begins with `validate`.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: backend

- name: Set up the result backend
  ansible.builtin.import_playbook: steps/redis.yml
