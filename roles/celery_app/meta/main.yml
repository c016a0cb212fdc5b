---
galaxy_info:
  role_name: celery_app
  author: Rabbitry
  description: The code, environment and configuration of a Celery application; no process
  license: MIT
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - bookworm
        - trixie
    - name: Ubuntu
      versions:
        - noble
    - name: EL
      versions:
        - "9"
        - "10"
    - name: Fedora
      versions:
        - all
dependencies: []
