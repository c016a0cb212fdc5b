#!/usr/bin/python
"""Documentation of the action `execute`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: execute
short_description: Run a program for Rabbitry on a host that only Ansible can log in to
description:
  - The commands reach a host by ssh with a key, and sudo. They use this action for every other way that an
    inventory can name, such as su, a password for ssh, or another connection plugin.
  - An action plugin. A command that fails does not fail the task.
author: [Rabbitry (@rabbitry)]
options:
  directory:
    description:
      - A private directory of the controller. Its C(request.json) has the command as C(argv), and the paths
        of the files C(input) and C(output). The action writes C(answer.json) with C(code) and C(errors).
    type: path
    required: true
"""

RETURN = r"""
"""
