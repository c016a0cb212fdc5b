#!/usr/bin/python
"""Module `probe`: collects facts about a host in one process, without changing it."""

from __future__ import annotations

import socket

from ..module_utils.facts.preflight.host_facts import ARGUMENTS, collect
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module
from ..module_utils.packages.errors import PackageError

DOCUMENTATION = r"""
module: probe
short_description: Collect the facts that decide whether the stack can be set up on a host
description:
  - Reads the system's release, privileges, memory, disks, names, listening ports, packages, and the RabbitMQ
    and Redis servers that Rabbitry did not install. Compares the host with the ledgers and the seal of the
    last run. Changes nothing but the package lists, and these only with O(upgrades).
author: [Rabbitry (@rabbitry)]
options:
  servers:
    description: Servers to look for that Rabbitry did not install.
    type: list
    elements: str
    choices: [rabbitmq, redis]
    default: []
  packages:
    description: Packages whose versions to return.
    type: list
    elements: str
    default: [rabbitmq-server, redis-server, valkey-server, erlang-base]
  disks:
    description:
      - Further paths whose free space to return; they need not exist. The paths where packages are unpacked
        and where data grows are always included, and without O(disks) the application's default directory.
    type: list
    elements: path
    default: []
  node_name:
    description: Name of the stack's own RabbitMQ node; no other node on the host may have this name.
    type: str
    default: rabbit@localhost
  ledgers:
    description: Directory of the ledgers; on macOS it is below Homebrew's prefix by default.
    type: path
    default: /var/lib/rabbitry/ledger
  username:
    description: RabbitMQ user that reads the broker's definitions; without it they are not compared.
    type: str
  password:
    description: The password of O(username).
    type: str
    no_log: true
  redis_password:
    description: Password of Redis' user C(default); without it the module does not check where and whether
      Redis saves.
    type: str
    default: ""
    no_log: true
  applications:
    description:
      - Applications that use something that exists on the host already. Each has a C(name) and what to check,
        which is C(python) (the path or version of an interpreter), C(existing) (a directory) with C(module)
        (which must be in it), or C(venv) (an environment). C(user) is the account that must be able to use
        them; while it does not exist, the account C(nobody) is tried. C(beat) is the service of a beat that
        is going to share its schedule with the beats of other hosts. C(wish) are the Pythons that the project
        allows, and C(home) is the directory of all applications, below which this one has C(folder).
        The groups of the account C(run_as) are returned, and the owners of C(directories).
        Of the programs and absolute paths in C(needs), those are returned that the host lacks.
    type: list
    elements: dict
    default: []
  databases:
    description: Databases of applications, to which this host must be able to connect.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: The application., type: str, default: ""}
      url: {description: The address with its login., type: str, default: "", no_log: true}
  mirrors:
    description: Where uv would download the Python of an application, if this host lacks it.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: The application., type: str, default: ""}
      url: {description: A mirror or a list of downloads., type: str, default: "", no_log: true}
  address:
    description: The address or name by which other hosts find this one; C(network) says if it is its own.
    type: str
    default: ""
  broker_data:
    description: A folder for RabbitMQ's data; C(needs_quorum) tells whether its file system cannot flush each
      write.
    type: str
    default: ""
  peers:
    description: Other hosts, each with C(name), C(address), and the C(ports) to which this host must be able
      to connect.
    type: list
    elements: dict
    default: []
  closing:
    description: Ports that will be closed; their connections are returned as C(clients).
    type: list
    elements: int
    default: []
  managed:
    description: Managed servers, to which this host must be able to log in.
    type: dict
    suboptions:
      rabbitmq:
        description: A broker.
        type: dict
        suboptions:
          hosts: {description: Addresses of its nodes., type: list, elements: str, required: true}
          port: {description: The port of all nodes., type: int, required: true}
          tls: {description: Whether that speaks TLS., type: bool, default: false}
          transient: {description: Why to try a transient queue; empty for never., type: str, default: ""}
          logins:
            description: Accounts of applications.
            type: list
            elements: dict
            suboptions:
              username: {description: A user., type: str}
              password: {description: The password., type: str, default: "", no_log: true}
              vhost: {description: The virtual host., type: str}
      redis:
        description: A Redis.
        type: dict
        suboptions:
          hosts: {description: Its address., type: list, elements: str, required: true}
          port: {description: Its port., type: int, required: true}
          tls: {description: Whether that speaks TLS., type: bool, default: false}
          username: {description: A user; by default C(default)., type: str, default: ""}
          password:
            description: The password; without one there is no login.
            type: str
            default: ""
            no_log: true
          databases: {description: Databases to write to., type: list, elements: int, default: []}
          tasks_database: {description: The one of these with tasks., type: int, default: 0}
          uses: {description: Uses whose commands are tried., type: list, elements: str, default: []}
          result_prefix: {description: What the keys of results begin with., type: str, default: ""}
          tasks_prefix: {description: What the keys of queues begin with., type: str, default: ""}
      ca: {description: Their CAs as PEM; by default the system's., type: str, default: ""}
  upgrades:
    description:
      - Whether to fetch the package lists, and look for newer versions of the packages that the stack uses
        here. In check mode the host's own package lists are not changed.
    type: bool
    default: false
  brokers:
    description:
      - Servers whose waiting tasks are counted as C(tasks_left), if this collection has set them up.
    type: dict
    suboptions:
      kinds:
        description: Kinds of servers, C(rabbitmq) and C(redis).
        type: list
        elements: str
        default: []
      unless: {description: A kind; nothing is counted on a host that has it., type: str, default: ""}
      settle: {description: Seconds after which empty queues are counted once more., type: int, default: 0}
      username: {description: A user of RabbitMQ., type: str, default: ""}
      password: {description: Its password., type: str, default: "", no_log: true}
      backend_password: {description: The password of Redis., type: str, default: "", no_log: true}
      apps:
        description: Applications, each with C(vhost), C(broker_db) and C(queues).
        type: list
        elements: dict
        default: []
"""

RETURN = r"""
facts:
  description: A dictionary with the keys of C(HostFacts) in module_utils/facts/preflight/answer.py.
  returned: always
  type: dict
"""


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        try:
            module.exit_json(changed=False, facts=collect(module.params, module.check_mode))
        except PackageError as error:
            raise HintedError(f"{error} on {socket.gethostname()}", error.hint, error.log) from error
        except OSError as error:
            raise HintedError(
                f"cannot read {error.filename or 'the host'}: {error.strerror or error}",
                f"sudo ls -ld {error.filename}" if error.filename else "sudo dmesg | tail",
            ) from error


if __name__ == "__main__":
    main()
