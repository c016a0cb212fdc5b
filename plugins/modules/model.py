#!/usr/bin/python
"""Documentation of the action `model`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: model
short_description: Check the values of the stack's variables
description:
  - Resolves every C(stack_*) variable of the host and checks its value, without connecting to the host.
  - An action plugin; it changes no host.
options:
  makes_keys:
    description: Also make or renew the certificates that the host needs, on the controller.
    type: bool
    default: false
author: [Rabbitry (@rabbitry)]
"""

RETURN = r"""
faults:
  description: Everything that is wrong, each with C(message) and C(hint).
  type: list
  elements: dict
  returned: failed
"""
