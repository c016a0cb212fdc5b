#!/usr/bin/python
"""Documentation of the action `preflight`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight
short_description: Check the inventory and a host before anything is changed
description:
  - Checks every C(stack_*) variable, every variable of the roles that the inventory sets, and whether their
    values fit together. Collects facts about the host with M(rabbitry.stack.probe) and checks whether the
    stack can be set up there.
  - Fails with all faults at once. Otherwise returns whether the host is still as the last completed run left
    it.
  - An action plugin; it changes nothing, with or without check mode.
author: [Rabbitry (@rabbitry)]
options:
  env:
    description: Name of the environment; by default C(stack_env).
    type: str
    default: ""
  full:
    description: Whether the roles must run on the host even if nothing has changed.
    type: bool
    default: false
  only:
    description: Names of the hosts on which the roles may run, separated by commas; empty for all hosts.
    type: str
    default: ""
  deploys:
    description:
      - Name of the application that is deployed. The module fails when anything else than this application's
        source has changed since the last run on the host.
    type: str
    default: ""
  ships:
    description:
      - Whether the run installs the applications' sources. A running release whose commit is not an ancestor
        of the source's is then kept, or with O(deploys) the module fails.
    type: bool
    default: false
  any_commit:
    description: Whether the source replaces such a release all the same.
    type: bool
    default: false
  keeps_releases:
    description: Whether every running release is kept.
    type: bool
    default: false
  rebuilds:
    description: Whether the broker is built anew, so that its release need not be able to open the existing
      data.
    type: bool
    default: false
  upgrades:
    description: Whether packages get the newest versions in the host's repositories.
    type: bool
    default: false
  alone:
    description: Whether the other hosts may be down, so that the host is checked without them.
    type: bool
    default: false
"""

RETURN = r""" # """
