#!/usr/bin/python
"""Documentation of the action `defaults`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: defaults
short_description: Give a host the default of each variable of a stack that it lacks
description:
  - Adds the defaults of the C(stack_*) variables, and the variables that hand them to the roles, to the host
    in Ansible's inventory for the rest of the run. A variable that the host has already keeps its value.
  - An action plugin; it changes no host.
author: [Rabbitry (@rabbitry)]
options:
  host: {description: Name of the host in the inventory., type: str, required: true}
"""

RETURN = r""" # """
