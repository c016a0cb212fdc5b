#!/usr/bin/python
"""Module `services`: keeps services running under the host's supervisor."""

from __future__ import annotations

DOCUMENTATION = r"""
module: services
short_description: Keep services running under systemd, supervisord or launchd
description:
  - Writes the description of each service, which is a systemd unit, a supervisord program or a launchd
    property list. Enables the services, starts or restarts those that need it, and waits until each one is
    ready by its own check.
  - One call takes the whole description of a role. Before the O(services) it installs O(packages), checks
    O(data), creates what O(place) has and sets the labels of O(selinux).
  - A running service is restarted when its description or a watched file has changed since its start, whoever
    started it. For RabbitMQ and Redis only a declared change counts, and only with O(services). RabbitMQ
    is also restarted if it reports a failure to O(data.username).
  - Without O(services), the module starts, stops or restarts the services in the ledgers, in the order of
    their dependencies.
  - On a host without an init system, the services run under a separate supervisord, from the package
    C(supervisor).
author: The Rabbitry authors
options:
  owner:
    description: Name of the ledger that records the services. Without O(services) it may be empty, for the
      services of all ledgers.
    type: str
    default: ""
  services:
    description: The services in start order, with the same keys as in the role C(service).
    type: list
    elements: dict
  names:
    description:
      - Without O(services), the names of the services in the ledgers to start, stop or restart; empty for
        all. V(started) also starts the services that they need. The module fails when a name is in no ledger,
        except with V(absent).
    type: list
    elements: str
    default: []
  other_than:
    description: Without O(services), the owners whose services are not meant.
    type: list
    elements: str
    default: []
  servers:
    description: Without O(services), whether RabbitMQ and Redis are meant too. A play for several hosts first
      stops all other services with V(false), since a worker may use the servers of another host.
    type: bool
    default: true
  state:
    description:
      - V(stopped) also disables the services, so that they do not start at boot. V(absent) removes their
        descriptions too.
      - V(present), which needs O(services), writes the descriptions and restarts nothing;
        M(rabbitry.stack.rollout) restarts the services afterwards.
    type: str
    choices: [started, stopped, restarted, present, absent]
    default: started
  reason:
    description: With O(state=stopped) and without O(services), why they need a restart; the user is told.
    type: str
    default: ""
  supervisor:
    description: The supervisor to use; empty for the one that the host has.
    type: str
    choices: ["", systemd, supervisord, launchd]
    default: ""
  prune:
    description: Whether to remove services of this O(owner) that are not in O(services) any more.
    type: bool
    default: true
  wait:
    description: Whether to wait until the services are ready. It always waits for a RabbitMQ or Redis that it
      restarts. If a service worked and fails with new files, it gets the earlier ones back.
    type: bool
    default: true
  programs:
    description: Programs that all services use, as texts by their paths; written first, with mode 0755.
    type: dict
    default: {}
  packages:
    description: Packages that the O(services) need, as the options C(names), C(sources) and C(mask) of
      M(rabbitry.stack.packages).
    type: dict
  data:
    description: Where a service keeps its data. The module fails if the service would start empty while its
      data is in a directory that it used before; the hint has the commands that move the data.
    type: dict
    suboptions:
      service: {description: Name of the service., type: str, required: true}
      path: {description: Data directory that the service is going to use., type: path, required: true}
      usual: {description: Default data directory of the platform's package., type: path, required: true}
      content: {description: Name patterns of the service's data., type: list, elements: str, required: true}
      unused:
        description: Those of O(data.content) that the service does not write with its present settings.
        type: list
        elements: str
        default: []
      files:
        description: Names of all the service's files, where another server may use the same directory.
        type: list
        elements: str
        default: []
      others:
        description: Name patterns of data that the service opens only with the setting O(data.keep).
        type: list
        elements: str
        default: []
      keep:
        description: The setting with which the service opens such data; C(%s) stands for its name.
        type: str
        default: ""
      brought:
        description: Data directories that no package creates, and that are removed with the service.
        type: list
        elements: path
        default: []
      appended:
        description: Patterns of files in which zero bytes at the end are never data. A power cut can leave
          such bytes, and they are cut off before the service starts.
        type: list
        elements: str
        default: []
      synchronous:
        description: Folders in which the kernel is to flush each write, where their file system can do that.
        type: list
        elements: path
        default: []
      first_start:
        description: Names that the service makes at its first start. If the service has never been ready and
          starts only without them, they are moved into a folder C(unfinished-TIME).
        type: list
        elements: str
        default: []
      username:
        description: An account of RabbitMQ's management API, which is asked whether the node has failed.
        type: str
        default: ""
      password:
        description: The password of that account, or of a Redis server. If Redis' files are deleted while it
          runs, they are written again from its memory.
        type: str
        default: ""
        no_log: true
  place:
    description: Accounts, directories and files that the O(services) need, as options of
      M(rabbitry.stack.place) without its O(ignore:owner); created before a service starts.
    type: dict
  selinux:
    description: Types that the services need where SELinux is enabled, as lists C(ports) of C({port, type})
      and C(directories) of C({path, type}). The module fails when a port has the type of another service.
    type: dict
  trial:
    description: How a running server tests new files before it is restarted. If it refuses them, the earlier
      ones come back, and the module fails.
    type: dict
    suboptions:
      service: {description: Name of the service., type: str, required: true}
      command: {description: The test, run as the service., type: list, elements: str, required: true}
      reads: {description: The files that the test covers., type: list, elements: path, required: true}
      refusal: {description: Pattern of the first line of a refusal., type: str, required: true}
      settings: {description: "The user's keys in these files, by variable.", type: dict, required: true}
  sandbox:
    description: Options of a packaged systemd unit that a container may be unable to provide. Those with
      which a transient unit does not start on this host are turned off.
    type: dict
    suboptions:
      service: {description: Name of the service., type: str, required: true}
      options: {description: "Options with their values, most important first.", type: dict, required: true}
      relaxed: {description: For each option the value that turns it off., type: dict, required: true}
"""

EXAMPLES = r"""
- name: Keep the worker running
  rabbitry.stack.services:
    owner: celery_worker
    services:
      - name: stack-worker-default
        command: [/opt/rabbitry/venv/bin/celery, -A, sample, worker]
        user: celery
        environment_file: /etc/rabbitry/celery.env
        ready: {file: /run/rabbitry/stack-worker-default/ready, timeout: 30}
        runtime_dirs: [stack-worker-default]

- name: Restart one service by hand
  rabbitry.stack.services:
    names: [stack-beat]
    state: restarted
"""

RETURN = r"""
remarks: {description: Lines that name what was removed., type: list, elements: str, returned: changed}
installed:
  description: Packages that were missing.
  returned: always
  type: list
paths:
  description: Files that were written or removed.
  returned: always
  type: list
started:
  description: Names of started services. C(restarted), C(stopped), C(removed) and C(enabled) are such lists
    too.
  returned: always
  type: list
supervisor:
  description: The supervisor that was used.
  returned: always
  type: str
faults:
  description: A C(message) with a C(hint) and the C(log) for each service that did not become ready.
  returned: failure
  type: list
log:
  description: The error and the other facts of the first service that did not become ready.
  returned: failure
  type: list
"""


from ..module_utils.module import ansible_module
from ..module_utils.services import request


def main() -> None:
    with ansible_module(request.ARGUMENTS) as module:
        if module.params["services"] is None and module.params["state"] == "stopped":
            from ..module_utils.facts.preflight import unrecorded

            unrecorded.refuse()
        module.exit_json(**request.execute(module.params, module.check_mode))


if __name__ == "__main__":
    main()
