# Installs a current Celery into the same virtualenv, and checks that it starts.
- name: Install a newer Celery
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Install it
      ansible.builtin.command: >-
        {{ ansible_playbook_python | dirname }}/uv pip install --python /tmp/rabbitry-trouble/venv/bin/python --upgrade celery
      environment:
        UV_SYSTEM_CERTS: "1"
      changed_when: true
    - name: Start it
      ansible.builtin.command: /tmp/rabbitry-trouble/venv/bin/celery --version
      changed_when: false
    - name: Remove the example
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
