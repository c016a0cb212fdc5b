# Removes the file again.
- name: Remove the file that shadows Celery
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Remove the file
      ansible.builtin.file:
        path: /opt/rabbitry/current/celery.py
        state: absent

    - name: Restart the workers
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('worker') }}"
        state: restarted
        wait: false  # a server that they need may be down too
