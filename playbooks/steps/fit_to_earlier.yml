# For a command's way back, before rollback.yml: the steps of take_earlier_settings.yml as a run of their own.
- name: Check everything first
  ansible.builtin.import_playbook: ../validate.yml

- name: Lock the hosts
  ansible.builtin.import_playbook: begin_change.yml
  vars:
    rabbitry_verb: rollback

- name: Take the earlier settings
  ansible.builtin.import_playbook: take_earlier_settings.yml

- name: Unlock the hosts
  ansible.builtin.import_playbook: end_change.yml
