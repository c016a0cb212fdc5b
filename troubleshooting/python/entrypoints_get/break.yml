# Installs a Celery that does not know the entry points of newer Pythons.
- name: Install an old Celery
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
        {{ ansible_playbook_python | dirname }}/uv pip install --python /tmp/rabbitry-trouble/venv/bin/python celery==5.2.7
      environment:
        UV_SYSTEM_CERTS: "1"
      changed_when: true
