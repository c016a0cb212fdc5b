namespace: rabbitry
name: stack
version: 1.7.0
readme: README.md
authors:
  - The Rabbitry authors
description: Sets up and looks after a Celery stack with RabbitMQ, Redis, Celery workers, beat and Flower.
license_file: LICENSE
# Galaxy demands an address. This one is reserved for examples: replace it before the collection is published.
repository: https://example.org/rabbitry
tags:
  - celery
  - rabbitmq
  - redis
  - flower
  - application
  - tools
dependencies: {}
# What a playbook of somebody else can use, and the pages that README links to. (`manifest` would name what gets in, and ask
# everybody who installs from git for distlib.)
build_ignore:
  - .*
  - "*.tar.gz"
  - "*vault*"
  - ansible.cfg
  - compose
  - dist
  - examples/*/.*
  - examples/*.db
  - examples/*.sqlite*
  - inv
  - playbooks/collections
  - pyproject.toml
  - rabbitry
  - roles/*/molecule
  - tasks.py
  - tests
  - troubleshooting/*.json
  - troubleshooting/*.yml
  # inventory/ may have a user's secrets, so all of it is left out except group_vars/all/stack.yml and connection.yml.
  # Galaxy has no pattern for "except". Each line therefore leaves out the paths that differ from a kept one at one letter:
  # `gr[!o]*` matches what begins with "gr" and does not go on with "o".
  # All except the folder group_vars/all:
  - inventory/[!g]*
  - inventory/g[!r]*
  - inventory/gr[!o]*
  - inventory/gro[!u]*
  - inventory/grou[!p]*
  - inventory/group[!_]*
  - inventory/group_[!v]*
  - inventory/group_v[!a]*
  - inventory/group_va[!r]*
  - inventory/group_var[!s]*
  - inventory/group_vars[!/]*
  - inventory/group_vars/[!a]*
  - inventory/group_vars/a[!l]*
  - inventory/group_vars/al[!l]*
  - inventory/group_vars/all[!/]*
  # There, all names that begin with neither "s" nor "c":
  - inventory/group_vars/all/[!sc]*
  # Those with "s", except stack.yml:
  - inventory/group_vars/all/s[!t]*
  - inventory/group_vars/all/st[!a]*
  - inventory/group_vars/all/sta[!c]*
  - inventory/group_vars/all/stac[!k]*
  - inventory/group_vars/all/stack[!.]*
  - inventory/group_vars/all/stack.[!y]*
  - inventory/group_vars/all/stack.y[!m]*
  - inventory/group_vars/all/stack.ym[!l]*
  - inventory/group_vars/all/stack.yml?*
  # Those with "c", except connection.yml:
  - inventory/group_vars/all/c[!o]*
  - inventory/group_vars/all/co[!n]*
  - inventory/group_vars/all/con[!n]*
  - inventory/group_vars/all/conn[!e]*
  - inventory/group_vars/all/conne[!c]*
  - inventory/group_vars/all/connec[!t]*
  - inventory/group_vars/all/connect[!i]*
  - inventory/group_vars/all/connecti[!o]*
  - inventory/group_vars/all/connectio[!n]*
  - inventory/group_vars/all/connection[!.]*
  - inventory/group_vars/all/connection.[!y]*
  - inventory/group_vars/all/connection.y[!m]*
  - inventory/group_vars/all/connection.ym[!l]*
  - inventory/group_vars/all/connection.yml?*
