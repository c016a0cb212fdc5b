#!/usr/bin/python
"""Documentation of the action `passwords`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: passwords
short_description: Copy the passwords of an existing stack from its hosts
description:
  - A first call reads O(file) on each host. A second call, with O(found), writes the passwords that
    O(directory) lacks. Run M(rabbitry.stack.guard) before, and the first call with C(no_log).
  - An action plugin; it changes no host.
author: [Rabbitry (@rabbitry)]
options:
  directory: {description: State directory of the environment on the controller., type: path, required: true}
  every: {description: Whether to replace existing passwords too., type: bool, required: true}
  file: {description: The file in which a host keeps the passwords; for the first call., type: path}
  labels: {description: The entries of C(stack_apps) whose numbers are needed., type: list, elements: str}
  found: {description: Name of the variable that the first call has registered., type: str}
"""

RETURN = r"""
content:
  description: The content of O(file) in base64; empty on a host without that file.
  type: str
  returned: first call, unless no password is missing
"""
