---
galaxy_info:
  role_name: celery_worker
  author: Rabbitry
  description: Celery workers as services, one for each entry of a list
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
