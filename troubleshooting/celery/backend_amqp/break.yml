# Makes the broker the result backend, as old tutorials do.
- name: Use the removed amqp backend
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Write it
      ansible.builtin.lineinfile:
        path: /etc/rabbitry/celery.env
        regexp: '^CELERY_RESULT_BACKEND='
        line: CELERY_RESULT_BACKEND="amqp://"

    - name: Restart the workers
      rabbitry.stack.services:
        owner: celery_worker
        state: restarted
        wait: false
