# Lets the broker deny such queues, and makes the workers declare theirs as Celery before 5.7 does.
- name: Deny transient queues
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Deny them
      ansible.builtin.lineinfile:
        path: /etc/rabbitmq/rabbitmq.conf
        line: deprecated_features.permit.transient_nonexcl_queues = false
    - name: Restart the broker
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: restarted
    - name: Give the workers the old defaults
      ansible.builtin.replace:
        path: /etc/rabbitry/celery.env
        regexp: "^RABBITRY_SETTINGS=.*$"
        replace: >-
          RABBITRY_SETTINGS='{"control_queue_exclusive": false, "event_queue_exclusive": false}'
    - name: Restart a worker
      ansible.builtin.systemd_service:
        name: stack-worker-default
        state: restarted
        no_block: true
