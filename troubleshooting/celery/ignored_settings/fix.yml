# Removes the setting again.
- name: New names only
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Remove it
      ansible.builtin.lineinfile:
        path: /opt/rabbitry/current/sample/celeryconfig.py
        line: result_expires, CELERY_TASK_RESULT_EXPIRES = 86400, 60
        state: absent
