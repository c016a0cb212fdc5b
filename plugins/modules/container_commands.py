#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Run the release commands of an application in its new image, before its services use that image."""

from __future__ import annotations

DOCUMENTATION = r"""
module: container_commands
short_description: Run the release commands of applications once in each new image
author: The Rabbitry contributors
description:
  - Runs the release commands of an application, such as migrations, in a temporary container of its new
    image, before its services use that image. The application is imported there first. Commands that have
    succeeded in an image are recorded and not repeated there; after a failure they run again.
options:
  before_servers:
    description: Whether broker and backend are yet to start; an import that needs them then has no report.
    type: bool
    default: false
  only_import:
    description: Whether the applications are only imported, and no command runs.
    type: bool
    default: false
  file:
    description: Path of the compose file.
    type: path
    required: true
  env_file:
    description: Path of the file with the variables of O(file).
    type: path
    required: true
  project:
    description: Name of the compose project.
    type: str
    required: true
  releases:
    description:
      - The applications. Each has a C(label), its new C(image), the C(service) whose settings the temporary
        container gets, the application's directory C(home) and its C(account) in the image, the C(commands)
        and the C(seconds) that each of them may take, the path C(environment_file) on this machine that is
        C(mounted) in the container, the Celery application C(module), the C(pools) of its workers, and
        whether it has a C(beat).
    type: list
    elements: dict
    required: true
  record:
    description: File that records which commands have run in which image.
    type: path
    required: true
attributes:
  check_mode:
    description: Tells whether any command would run.
    support: full
  diff_mode:
    description: Shows nothing, since commands may contain secrets.
    support: none
"""

RETURN = r"""
reports: {description: The report of each trial import., type: dict, returned: when not in check mode}
"""

from pathlib import Path

from ..module_utils.arguments.container_commands import ARGUMENTS
from ..module_utils.containers import release_commands
from ..module_utils.containers.compose_project import Compose
from ..module_utils.module import ansible_module


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        params = module.params
        compose = Compose(params["file"], params["env_file"], params["project"])
        record = Path(params["record"])
        due = [] if params["only_import"] else release_commands.pending_releases(record, params["releases"])
        reports = {}
        if not module.check_mode:
            try:
                reports = release_commands.reports(
                    compose, record, params["releases"], params["before_servers"]
                )
                release_commands.run_due(compose, record, due)
            finally:
                compose.forget_private_layers()
        module.exit_json(changed=bool(due), reports=reports)


if __name__ == "__main__":
    main()
