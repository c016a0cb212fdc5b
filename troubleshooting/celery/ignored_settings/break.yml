# Gives one of the deployed application's settings under both its old and its new name.
- name: An old name beside its new one
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Add both
      ansible.builtin.lineinfile:
        path: /opt/rabbitry/current/sample/celeryconfig.py
        line: result_expires, CELERY_TASK_RESULT_EXPIRES = 86400, 60
