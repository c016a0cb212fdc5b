#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Start, stop or remove the containers of a stack with docker compose."""

from __future__ import annotations

DOCUMENTATION = r"""
module: containers
short_description: Start, stop or remove the containers of a stack with docker compose
author: The Rabbitry contributors
description:
  - Creates, replaces and starts the containers that differ from the compose file, builds an application's
    image when it is missing, and waits until all containers are healthy. For a container that does not become
    healthy, the module fails with its name and the end of its log.
options:
  file:
    description: Path of the compose file; needed for O(state=started).
    type: path
    default: ""
  env_file:
    description: Path of the file with the variables of O(file); needed for O(state=started).
    type: path
    default: ""
  env_copy:
    description: Path of a second copy of O(env_file), which O(state=earlier) writes too.
    type: path
    default: ""
  project:
    description: Name of the compose project.
    type: str
    required: true
  names:
    description: Services to start, together with those that they depend on; empty for all services.
    type: list
    elements: str
    default: []
  state:
    description:
      - V(started) starts the containers, V(stopped) stops them and keeps their data, V(absent) removes them
        with their data, networks and images.
      - V(saved) copies the files that they run with, and V(earlier) runs them with that copy again. The copy
        is deleted when all services have started.
    type: str
    choices: [started, stopped, absent, saved, earlier]
    default: started
  paths:
    description: Files and directories that O(state=absent) removes too.
    type: list
    elements: path
    default: []
  keep_data_in:
    description:
      - A new directory, into which O(state=absent) first copies the volumes that the applications write to.
        Without it their files are deleted.
    type: path
    default: ""
  timeout:
    description: Seconds until all containers must be healthy.
    type: int
    default: 180
attributes:
  check_mode:
    description: Returns the services that would be created, replaced, started or stopped.
    support: full
  diff_mode:
    description: Shows a line for each of these services.
    support: full
"""

RETURN = r"""
services:
  description: Services that changed, or would change in check mode.
  type: list
  elements: str
  returned: success
removed:
  description:
    - What was removed, or would be in check mode, each with C(kind) and C(name). The keys C(restored),
      C(kept) and C(data) are those of M(rabbitry.stack.retire).
  type: list
  elements: dict
  returned: success
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.arguments.containers import ARGUMENTS
from ..module_utils.containers import put_back, remove
from ..module_utils.containers.compose_project import Compose
from ..module_utils.module import ansible_module


def run(module: AnsibleModule) -> dict[str, Any]:
    """Start, stop or remove the containers as `state` says, and return the module's result. Raises
    DockerError.
    """
    params, check = module.params, module.check_mode
    compose = Compose(params["file"], params["env_file"], params["project"])
    if params["state"] == "absent":
        data = remove.application_data(compose, params["keep_data_in"], check)
        removed, kept = remove.remove(compose, params["paths"], check)
        report = {"removed": removed, "restored": [], "kept": kept, "data": data}
        return {"changed": bool(removed), "services": [], **report}
    services = []
    if params["state"] == "stopped":
        services = remove.stop(compose, check)
    elif params["state"] == "saved" and not check:
        put_back.save(compose)
    elif params["state"] == "earlier" and not check:
        services = put_back.go_back(compose, params["env_copy"], params["timeout"])
    elif params["state"] == "started":
        names = params["names"]
        try:
            services = compose.differing(names) if check else compose.up(names, params["timeout"])
        finally:
            # Compose builds an application's image that is missing.
            if not (names or check):
                compose.forget_private_layers()
        if not (names or check):
            put_back.forget(compose)
            if services:
                compose.forget_images()
    lines = "".join(f"{params['state']} {name}\n" for name in services)
    diff = {"before": "", "after": lines}
    return {"changed": bool(services), "services": services, "diff": diff, "notes": compose.notes}


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        module.exit_json(**run(module))


if __name__ == "__main__":
    main()
