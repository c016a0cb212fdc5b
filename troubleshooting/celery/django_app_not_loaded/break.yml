# Makes a Django project that does not load its Celery application.
- name: A project without its application
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Make the packages of the project
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble/proj
        state: directory
        mode: "0755"
    - name: Install Django beside the application's packages
      ansible.builtin.shell: >-
        python3 -m venv venv && venv/bin/pip install --quiet "django>=5.2,<7" &&
        ls -d /opt/rabbitry/venv/lib/python3*/site-packages
        > "$(ls -d venv/lib/python3*/site-packages)/stack.pth"
      args:
        chdir: /tmp/rabbitry-trouble
        creates: /tmp/rabbitry-trouble/venv/bin/django-admin

    - name: Write proj/__init__.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/proj/__init__.py
        mode: "0644"
        content: |
          # Here the application should be imported.

    - name: Write proj/settings.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/proj/settings.py
        mode: "0644"
        content: |
          SECRET_KEY = "tried"
          CELERY_BROKER_URL = "redis://127.0.0.1:6379/5"

    - name: Write proj/tasks.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/proj/tasks.py
        mode: "0644"
        content: |
          from celery import shared_task


          @shared_task
          def greet():
              print("hello")

    - name: Write proj/celery.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/proj/celery.py
        mode: "0644"
        content: |
          from celery import Celery

          app = Celery("proj")
          app.config_from_object("django.conf:settings", namespace="CELERY")
