# Makes an environment that lacks Celery.
- name: An environment without Celery
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create a virtualenv
      ansible.builtin.command: "{{ ansible_playbook_python | dirname }}/uv venv --python /usr/bin/python3 /tmp/rabbitry-trouble/venv"
      args:
        creates: /tmp/rabbitry-trouble/venv
