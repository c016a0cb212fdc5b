# The part of `site` that runs the role celery_beat, for a playbook of your own that begins with `validate`.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: scheduler

- name: Beat
  hosts: "{{ 'scheduler:&rabbitry_stale' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Start beat
      ansible.builtin.import_tasks: tasks/scheduler.yml
