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

RETURN = r"""
saved:
  description: Addresses of the Redis servers that saved their data, or would in check mode.
  type: list
  elements: str
  returned: success
"""


def main() -> None:
    with ansible_module(ARGUMENTS, names_host=True) as module:
        password, seconds = module.params["password"], module.params["timeout"]
        saved = []
        for server in persistence.servers(Ledger(module.params["owner"]).entries):
            if persistence.refuses_writes(server, password):
                saved.append(server.address)
                if not module.check_mode:
                    persistence.save_again(server, password, seconds)
        module.exit_json(changed=bool(saved), saved=saved)


if __name__ == "__main__":
    main()
