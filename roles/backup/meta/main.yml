---
galaxy_info:
  role_name: backup
  author: Rabbitry
  description: A backup of RabbitMQ, Redis and the data directories each day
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
