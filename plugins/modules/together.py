#!/usr/bin/python
"""Documentation of the action `together`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: together
short_description: Check that the clocks and RabbitMQ releases of a stack's hosts agree
description:
  - Compares them by the facts that M(rabbitry.stack.preflight) has collected about the hosts.
  - An action plugin; it changes nothing.
author: [Rabbitry (@rabbitry)]
options:
  hosts: {description: The hosts to compare., type: list, elements: str, required: true}
  rebuilds:
    description: Whether the brokers are built anew. Then the releases are compared that they are going to
      have.
    type: bool
    default: false
"""

RETURN = r"""
faults:
  description: What is wrong, each with C(message) and C(hint).
  type: list
  elements: dict
  returned: failed
notes:
  description: A warning for hosts that share a dead man's switch, with C(message) and C(hint).
  type: list
  elements: dict
  returned: always
"""
