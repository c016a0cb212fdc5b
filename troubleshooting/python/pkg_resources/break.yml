# Writes a program that needs what environments of newer Pythons do not have.
- name: Import pkg_resources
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
        {{ ansible_playbook_python | dirname }}/uv pip install --python /tmp/rabbitry-trouble/venv/bin/python celery==5.2.7 setuptools==82.0.0
      environment:
        UV_SYSTEM_CERTS: "1"
      changed_when: true
    - name: Write a program that imports it
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/version.py
        mode: "0644"
        content: |
          import pkg_resources

          print(pkg_resources.get_distribution("celery").version)
