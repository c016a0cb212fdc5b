#!/usr/bin/python
"""Switch running services to another release on the host, and roll back when it does not work."""

from __future__ import annotations

DOCUMENTATION = """
module: rollout
short_description: Switch running services to another release, and roll back when it does not work
description:
  - Points the links C(<home>/current) and C(<home>/venv) to a release and an environment that are on the
    host, and restarts the services that use them one by one. A worker first stops taking tasks and finishes
    those that it has. The next service follows when the new process works.
  - While a worker finishes long tasks, the service C(<worker>.temporary) consumes its queues with the new
    release. A task gets its own time limit or the service's stop timeout, whichever is longer; then the
    worker is killed. If the module is interrupted, the worker restarts by itself after its tasks.
  - The new process of a worker works when it consumes its queues, has registered exactly the tasks that its
    release declares, and has started a task or has none waiting.
  - When a new process does not work within O(deadline), the module switches both links back, restarts the
    services with the former release, and fails with the reason and the last lines of the failed service's
    log.
  - Except with O(by=rollback), the same happens when the tasks of a new worker fail clearly more often than
    under the former release or clearly do not end, or when one of O(smoke_tasks) does not succeed.
    Where no tasks flow, nothing is awaited.
  - With O(by=up) all that holds only if the former release can still be imported. Without O(release) the
    links are not changed, and only those services are restarted whose files have changed since their start.
  - Each switch is recorded in C(<home>/history.json). If the host has a seal, see M(rabbitry.stack.seal), it
    stays valid.
options:
  owner:
    description: Name of the ledger that records the links.
    type: str
    required: true
  home:
    description: The application's directory on the host.
    type: path
    default: /opt/rabbitry
  release:
    description: The digest of the release; empty for the present one. With O(by=rollback) and none, the host
      takes back what the deployment O(run) has put in use, and changes nothing if there is no such release.
    type: str
    default: ""
  venv:
    description: The digest of the release's environment.
    type: str
    default: ""
  part:
    description:
      - The services to restart. The V(workers) of all hosts must come first; V(others) are beat and Flower.
        With V(all) these restart while the host's last worker does, or after the verdict on a new release.
    type: str
    choices: [workers, others, all]
    default: workers
  by:
    description: The command that the history records. With V(rollback) the application is imported first.
    type: str
    choices: [deploy, rollback, up]
    default: deploy
  later:
    description: Hosts that follow after this one; a failure says that nothing was restarted on them.
    type: list
    elements: str
    default: []
  run:
    description: An identifier of this deployment, the same on all hosts.
    type: str
    default: ""
  module:
    description: The Celery application, as for C(celery -A).
    type: str
    required: true
  user:
    description: The account of the application's services.
    type: str
    default: ""
  environment_file:
    description: File with the environment variables of the application.
    type: str
    default: ""
  deadline:
    description: Seconds after its start within which a new process must work.
    type: int
    default: 60
  outcomes:
    description: Whether the workers record the outcomes of tasks, so that releases can be compared.
    type: bool
    default: true
  smoke_tasks:
    description:
      - Tasks that must succeed after the last worker's restart.
      - Each has a C(name), and may have C(args), C(kwargs), C(queue) and a C(timeout) in seconds.
    type: list
    elements: dict
    default: []
  despite_failures:
    description: Keep the release whatever becomes of its tasks.
    type: bool
    default: false
  keep:
    description: Number of releases to keep, including the one in use.
    type: int
    default: 3
author: Rabbitry
"""

RETURN = """
remarks: {description: Lines that name what was removed., type: list, elements: str, returned: success}
release: {description: The release that is in use., type: str, returned: success}
hostname: {description: The name that the host has in the messages., type: str, returned: always}
faults: {description: Killed workers with their tasks., type: list, elements: dict, returned: always}
judged: {description: The runs of each task that the verdict has seen., type: dict, returned: success}
failed_before: {description: Programs that failed before., type: list, elements: str, returned: success}
switched: {description: O(home) if the switch can be taken back., type: str, returned: always}
notes: {description: Warnings for the user., type: list, elements: dict, returned: success}
"""

from ..module_utils.arguments.rollout import ARGUMENTS
from ..module_utils.module import ansible_module
from ..module_utils.releases.calls.switch_services import switch_services


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        module.exit_json(**switch_services(module.params, module.check_mode))


if __name__ == "__main__":
    main()
