#!/usr/bin/python
"""Documentation of the action `guard`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: guard
short_description: Refuse to work on the stack of another environment
description:
  - Fails when the host has the stack of another environment than O(env), or when the containers of O(project)
    were started from another folder, which has their passwords.
  - Also fails when the host has the stack of another project than the variable C(stack_project) names.
  - Otherwise creates O(directory) and makes git ignore it.
  - An action plugin; it changes no host. Every playbook of the collection begins with it.
author: [Rabbitry (@rabbitry)]
options:
  env: {description: Name of the environment., type: str, default: ""}
  directory: {description: State directory of the environment on the controller., type: path, default: ""}
  project: {description: Compose project of a stack in containers; empty for hosts., type: str, default: ""}
  any_environment: {description: Whether any stack is accepted., type: bool, default: false}
  labels:
    description: Labels of the applications, [] for the only one. With them RV(knows_more) is returned.
    type: list
    elements: str
  part:
    description: Name of a part of the playbook C(site) that was started alone. The task then always fails.
    type: str
    default: ""
  tags_only:
    description: Only check that C(--tags) and C(--skip-tags) select parts of the collection's playbook.
    type: bool
    default: false
"""

RETURN = r"""
knows_more:
  description: Whether the host may know passwords or applications that O(directory) lacks.
  type: bool
  returned: with O(labels)
faults:
  description: Why the run is refused, each with C(message) and C(hint).
  type: list
  elements: dict
  returned: failed
"""
