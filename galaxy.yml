namespace: rabbitry
name: stack
version: 1.3.0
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
# Of inventory/ only the release's two files of group_vars/all may stay; a pattern cannot say `all but these`,
# so each line below leaves out the names that have another letter at one place.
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
  - inventory/group_vars/all/[!cs]*
  - inventory/group_vars/all/?[!ot]*
  - inventory/group_vars/all/??[!na]*
  - inventory/group_vars/all/???[!nc]*
  - inventory/group_vars/all/????[!ek]*
  - inventory/group_vars/all/?????[!c.]*
  - inventory/group_vars/all/??????[!ty]*
  - inventory/group_vars/all/???????[!im]*
  - inventory/group_vars/all/????????[!ol]*
  - inventory/group_vars/all/*.yml?*
