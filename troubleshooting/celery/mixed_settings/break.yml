# Adds a setting with an old name to the deployed application.
- name: An old name among new ones
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Add it
      ansible.builtin.lineinfile:
        path: /opt/rabbitry/current/sample/celeryconfig.py
        line: CELERYD_CONCURRENCY = 2

    - name: Restart the workers
      rabbitry.stack.services:
        owner: celery_worker
        state: restarted
        wait: false
