#!/usr/bin/python
"""Module redis_save: lets a Redis whose last save failed save its data again, without a restart."""

from __future__ import annotations

from ..module_utils.arguments.redis_save import ARGUMENTS
from ..module_utils.module import ansible_module
from ..module_utils.records.ledger import Ledger
from ..module_utils.redis import persistence

DOCUMENTATION = r"""
module: redis_save
short_description: Let Redis save its data after its directory was repaired
description:
  - A Redis whose last save failed refuses writes, and refuses to stop. Once it can write to its directory
    again, one successful save ends that. The module does nothing when the last save succeeded, or when Redis
    does not answer.
options:
  owner: {description: Name of the ledger that records the Redis service., type: str, required: true}
  password: {description: Password of Redis' user C(default)., type: str, required: true, no_log: true}
  timeout: {description: Seconds that the save may take., type: int, default: 60}
author: [Rabbitry (@rabbitry)]
"""

RETURN = r""" # """


def main() -> None:
    with ansible_module(ARGUMENTS, names_host=True) as module:
        password, seconds = module.params["password"], module.params["timeout"]
        servers = persistence.servers(Ledger(module.params["owner"]).entries)
        failing = [server for server in servers if persistence.refuses_writes(server, password)]
        for server in () if module.check_mode else failing:
            persistence.save_again(server, password, seconds)
        module.exit_json(changed=bool(failing))


if __name__ == "__main__":
    main()
