#!/usr/bin/python
"""Tell how the applications of a host were set up."""

from __future__ import annotations

DOCUMENTATION = """
module: installed_applications
short_description: Tell how the applications of a host were set up
description:
  - Reads each application's defaults, Redis database and report of its release. The action saves them in
    the environment's state where that lacks them, as in a new clone, and asks no host otherwise.
options:
  directory:
    description: The environment's state on the controller; if empty, the facts are returned and not saved.
    type: str
    default: ""
  labels:
    description: The names of the applications in the inventory; empty for a stack with one.
    type: list
    elements: str
    default: []
  project:
    description: The compose project of a stack in containers, whose running workers are asked.
    type: str
    default: ""
author: Rabbitry
"""

RETURN = """
applications:
  description: What was found of each application, by its name.
  type: dict
  returned: when the host was asked
"""

from ..module_utils.arguments.installed_applications import ARGUMENTS
from ..module_utils.containers import installed as in_containers
from ..module_utils.module import ansible_module
from ..module_utils.releases.installed import applications


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        project = module.params["project"]
        asks = bool(module.params["labels"])
        found = in_containers.applications(project) if project else applications(asks_redis=asks)
        module.exit_json(changed=False, applications=found)


if __name__ == "__main__":
    main()
