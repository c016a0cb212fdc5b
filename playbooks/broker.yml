# The part of `site` that runs the role rabbitmq, for a playbook of your own that begins with `validate`.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: broker

- name: Set up the broker
  ansible.builtin.import_playbook: steps/rabbitmq.yml
