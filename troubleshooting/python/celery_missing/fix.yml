# Installs Celery into the environment that is used.
- name: Install Celery
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Install it
      ansible.builtin.command: >-
        {{ ansible_playbook_python | dirname }}/uv pip install --python /tmp/rabbitry-trouble/venv/bin/python "celery[redis]==5.7.0"
      environment:
        UV_SYSTEM_CERTS: "1"
      changed_when: true
    - name: Import what was missing
      ansible.builtin.command: /tmp/rabbitry-trouble/venv/bin/python -c "import celery"
      changed_when: false
    - name: Remove the example
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
