---
galaxy_info:
  role_name: celery_beat
  author: Rabbitry
  description: Celery beat, the scheduler of a Celery application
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
