# Puts a password with a # into the broker's URL.
- name: Put an unencoded character into the URL
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Write it
      ansible.builtin.lineinfile:
        path: /etc/rabbitry/celery.env
        regexp: '^CELERY_BROKER_URL='
        line: 'CELERY_BROKER_URL="amqp://app:pa#ss@127.0.0.1:5672/app"'

    - name: Restart the workers
      rabbitry.stack.services:
        owner: celery_worker
        state: restarted
        wait: false
