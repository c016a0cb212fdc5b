# Writes settings with a log file beside the code, as they are on a developer's machine.
- name: A log file that cannot be opened
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Write settings.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/settings.py
        mode: "0644"
        content: |
          from logging.config import dictConfig

          handler = {"class": "logging.FileHandler", "filename": "logs/app.log"}
          dictConfig({"version": 1, "handlers": {"file": handler}, "root": {"handlers": ["file"]}})
