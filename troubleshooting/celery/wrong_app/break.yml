# Points the link to the current release at a directory without the application.
- name: The application is somewhere else
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Point the link elsewhere
      ansible.builtin.file:
        src: /opt/rabbitry/lib
        dest: /opt/rabbitry/current
        state: link

    - name: Restart the workers
      rabbitry.stack.services:
        owner: celery_worker
        state: restarted
        wait: false
