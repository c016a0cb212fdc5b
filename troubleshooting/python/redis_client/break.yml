# Installs Celery and a Redis client that do not belong together.
- name: Install Celery without its extra
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Create a virtualenv
      ansible.builtin.command: "{{ ansible_playbook_python | dirname }}/uv venv --python /usr/bin/python3 /tmp/rabbitry-trouble/venv"
      args:
        creates: /tmp/rabbitry-trouble/venv
    - name: Install what the example needs
      ansible.builtin.command: >-
        {{ ansible_playbook_python | dirname }}/uv pip install --python /tmp/rabbitry-trouble/venv/bin/python celery==5.7.0 packaging
      environment:
        UV_SYSTEM_CERTS: "1"
      changed_when: true
    - name: Write a program that sends a task by Redis
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/send.py
        mode: "0644"
        content: |
          import celery

          app = celery.Celery("example", broker="redis://127.0.0.1:1/0")
          app.send_task("example.hello", retry=False)
