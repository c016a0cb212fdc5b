# Points the workers to a port on which nothing listens.
- name: Another port in the broker's URL
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Change the port
      ansible.builtin.lineinfile:
        path: /etc/rabbitry/celery.env
        regexp: '^(CELERY_BROKER_URL=.*:)5672(/.*)$'
        line: '\g<1>5999\g<2>'
        backrefs: true

    - name: Restart the workers
      rabbitry.stack.services:
        owner: celery_worker
        state: restarted
        wait: false
