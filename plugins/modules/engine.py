#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Read Docker's versions, limits and published ports on this machine; changes nothing."""

from __future__ import annotations

DOCUMENTATION = r"""
module: engine
short_description: Read the versions of Docker and compose, and the ports that containers publish
author: The Rabbitry contributors
description:
  - Never fails. The version of a program that is missing or does not answer is empty.
options: {}
attributes:
  check_mode:
    description: Changes nothing in any mode.
    support: full
  diff_mode:
    description: There is no difference to show.
    support: none
"""

RETURN = r"""
engine:
  description:
    - Docker's versions C(client), C(engine) and C(compose), its error message C(fault), the number of
      C(files) that a container can open, the C(published) ports, and the C(services) of each compose project
      with the .env file that has its C(values) and the image of its C(brokers).
  type: dict
  returned: always
facts: {description: Facts that the inventory needs for a stack in containers., type: dict, returned: always}
family:
  description: The C(os_family) by which roles choose the paths in the official images.
  type: str
  returned: always
"""

from ..module_utils.containers import engine
from ..module_utils.host.layout import LINUX
from ..module_utils.module import ansible_module


def main() -> None:
    with ansible_module({}) as module:
        docker = engine.describe_docker()
        facts = {"layout": LINUX.facts(), "supervisor": "compose", "engine": docker}
        module.exit_json(changed=False, engine=docker, facts=facts, family="Container")


if __name__ == "__main__":
    main()
