# Sends a task as pickle, which no worker reads.
- name: A message that is refused
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Write send.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/send.py
        mode: "0644"
        content: |
          from sample.tasks import add

          add.apply_async((1, 1), serializer="pickle")

    - name: Send it
      ansible.builtin.command: runuser -u celery -- sh -c 'set -a; . /etc/rabbitry/celery.env; cd /tmp/rabbitry-trouble; /opt/rabbitry/venv/bin/python send.py'
      changed_when: true
