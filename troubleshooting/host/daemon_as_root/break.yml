# Starts a worker as root, beside the service.
- name: Start a worker as root
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Start the worker in the application's directory
      ansible.builtin.command: >-
        systemd-run --unit=trouble-worker --property=EnvironmentFile=/etc/rabbitry/celery.env
        --property=WorkingDirectory=/opt/rabbitry/current
        /opt/rabbitry/venv/bin/celery -A sample worker -n trouble@web1 -Q default -P solo -l INFO
      changed_when: true
    - name: Wait until the worker takes tasks
      ansible.builtin.command: journalctl --no-pager -u trouble-worker --grep "trouble@web1 ready"
      register: ready
      until: ready.rc == 0
      retries: 60
      delay: 1
      changed_when: false
