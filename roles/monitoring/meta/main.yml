---
galaxy_info:
  role_name: monitoring
  author: Rabbitry
  description: Prometheus, which reads the metrics of a stack and raises its alerts
  license: MIT
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - bookworm
        - trixie
dependencies: []
