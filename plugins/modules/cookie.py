#!/usr/bin/python
"""Module cookie: refuses an Erlang cookie with which a node could not connect to its present cluster."""

from __future__ import annotations

import socket

from ..module_utils.arguments.cookie import ARGUMENTS
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module
from ..module_utils.rabbitmq import erlang_cookie

DOCUMENTATION = r"""
module: cookie
short_description: Refuse to replace the Erlang cookie of a node that belongs to another cluster
description:
  - Fails when the host has data of a RabbitMQ node, and an Erlang cookie other than O(value). With a new
    cookie that node could not connect to its old cluster. Changes nothing.
options:
  value:
    description: The Erlang cookie of the cluster that the inventory declares.
    type: str
    required: true
    no_log: true
author: [Rabbitry (@rabbitry)]
"""

RETURN = r"""
members:
  description: Names of the nodes with data on the host.
  type: list
  elements: str
  returned: success
"""


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        present = erlang_cookie.cookie_facts()
        if refusal := erlang_cookie.refusal(present, module.params["value"], socket.gethostname()):
            raise HintedError(*refusal)
        module.exit_json(changed=False, members=present["members"])


if __name__ == "__main__":
    main()
