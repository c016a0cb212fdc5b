---
galaxy_info:
  role_name: service
  author: Rabbitry
  description: Keep services running under systemd, supervisord or launchd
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
