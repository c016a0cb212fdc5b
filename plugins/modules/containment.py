#!/usr/bin/python
"""Documentation of the action `containment`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: containment
short_description: Write the files for a stack in containers
description:
  - Writes compose's files, the build contexts of the applications' images, and the files that containers
    mount. Check mode only returns what would change.
  - An action plugin for the collection's playbooks, which fill its options from the roles.
author: [Rabbitry (@rabbitry)]
options:
  directory: {description: Directory for all files of the stack., type: path, required: true}
  project: {description: Name of the compose project., type: str, required: true}
  servers: {description: The C(files) and C(watch) of each server by its name., type: dict, required: true}
  programs: {description: Files for every application's image., type: list, elements: dict, required: true}
  apps: {description: The applications by their roles., type: list, elements: dict, required: true}
  bind: {description: Address on which ports are published., type: str, required: true}
  variables: {description: Variables for compose's C(.env) file., type: dict, required: true}
  dotenv: {description: Path of a second copy of that file; empty for none., type: str, required: true}
  live: {description: Whether containers mount the applications' code., type: bool, required: true}
"""

RETURN = r"""
paths:
  description: The files that have changed, or would in check mode.
  type: list
  elements: str
  returned: success
releases:
  description: The option C(releases) of M(rabbitry.stack.container_commands).
  type: list
  elements: dict
  returned: success
"""
