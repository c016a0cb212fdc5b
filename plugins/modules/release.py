#!/usr/bin/python
"""Install an application's source as a release beside its earlier ones, and switch to it."""

from __future__ import annotations

DOCUMENTATION = """
module: release
short_description: Install an application's source on a host as a release
description:
  - Packs the directory O(source) on the controller, unpacks it on the host as C(<home>/releases/<digest>),
    and imports the application there as O(user). Only then it points the link C(<home>/current) to the
    release, and the link C(<home>/venv) to O(venv) if that is given.
  - A release that was rolled back with the same environment is not installed again until its source or
    packages change, except with O(again).
  - The digest depends on the files' names and contents, on which of them are executable, and on which of them
    other accounts cannot read; and on O(writable), O(public) and O(build_commands).
options:
  owner:
    description: Name of the ledger that records the release.
    type: str
    required: true
  home:
    description: The application's directory on the host, which contains C(releases).
    type: path
    default: /opt/rabbitry
  source:
    description:
      - Directory on the controller. Caches, environments and files that git ignores are left out, except for
        settings, keys and code.
    type: str
    default: ""
  exclude:
    description: Patterns, as in .gitignore, of further files to leave out; the last one that matches decides.
    type: list
    elements: str
    default: []
  cache:
    description: Directory on the controller for the files' checksums; without it each run reads all files.
    type: str
    default: ""
  existing:
    description: An existing directory on the host to use as the release; nothing is copied.
    type: str
    default: ""
  kept:
    description: Whether to install nothing, and only to import the release in use with these settings.
    type: bool
    default: false
  report_of:
    description: The digest of a release on the host, to install nothing and only return its RV(report); empty
      for the release that was in use before the deployment O(run).
    type: str
  run:
    description: The identifier of a deployment, as for M(rabbitry.stack.rollout).
    type: str
    default: ""
  package:
    description: The package that installs the application in O(venv). The release is then only its working
      directory.
    type: str
    default: ""
  origin:
    description:
      - The result C(origin) of M(rabbitry.stack.source), which is recorded with the release. Its processes
        get the commit as E(RABBITRY_COMMIT). Another commit with the same files restarts nothing.
    type: dict
    default: {}
  venv:
    description: The environment of the release, as C(venvs/<digest>) or any other path.
    type: str
    default: ""
  module:
    description: The Celery application to import, as for C(celery -A); empty to import nothing.
    type: str
    default: ""
  queues:
    description:
      - The queues that workers consume. A note is returned when the application sends tasks to another queue.
    type: list
    elements: str
    default: []
  pools:
    description: The pools of the workers, as for C(celery worker -P), which must be importable too.
    type: list
    elements: str
    default: []
  beat:
    description: Whether a beat will run the application, whose scheduler and schedule are then tried too.
    type: bool
    default: false
  before_servers:
    description:
      - Whether broker and Redis are yet to be set up. An import that needs them then returns
        RV(needs_servers), and the release is not installed.
    type: bool
    default: false
  keeps_backend:
    description:
      - Whether to stop after the import if O(environment_file) replaces a result backend of the application's
        own, so that the caller can repeat it with other variables.
    type: bool
    default: false
  programs:
    description: Commands of other services, whose programs the environment or the host must have.
    type: list
    elements: raw
    default: []
  user:
    description: The account that imports the application and runs O(commands).
    type: str
    default: ""
  environment_file:
    description: File with the environment variables of the application.
    type: str
    default: ""
  data:
    description:
      - Directory to which O(user) can write. What the application writes beside its code, such as uploads,
        logs and SQLite databases, is kept there and shared by all of its releases.
    type: str
    default: ""
  writable:
    description: Folders of the release that become links into O(data), besides those that the import finds.
    type: list
    elements: str
    default: []
  public:
    description:
      - Files and folders of the release that other accounts can read, besides Django's STATIC_ROOT; V(.) for
        all. Without any, all of it is open if that is so for the host's other releases. Files such as C(.env)
        are always closed.
    type: list
    elements: str
    default: []
  build_commands:
    description: Commands that run as O(user) while the release can be written, once for each environment.
    type: list
    elements: raw
    default: []
  allow_development:
    description: The settings with which the import may load a value for development; C(*) stands for all.
    type: list
    elements: str
    default: ["*"]
  collectstatic:
    description: Whether C(collectstatic) runs after them, for a Django project with a STATIC_ROOT.
    type: bool
    default: true
  packages:
    description: The result C(packages) of M(rabbitry.stack.source), for the hint about a missing package.
    type: dict
    default: {}
  commands:
    description:
      - Commands to run before the switch, as O(user) in the directory of the release. Each is a list of
        words, or a text that is split as in a shell. They run once for each release with an environment. When
        one fails, the earlier release stays in use.
    type: list
    elements: raw
    default: []
  command_seconds:
    description: Seconds after which a command is killed and counts as failed.
    type: int
    default: 1800
  switch:
    description: Whether to switch C(<home>/current) to the release.
    type: bool
    default: true
  again:
    description: Whether to install a release again that was rolled back with the same environment.
    type: bool
    default: false
  keep:
    description: Number of releases to keep, including the one in use.
    type: int
    default: 3
  digest:
    description: The digest of the packed source. Only the action plugin sets it.
    type: str
    default: ""
  archive:
    description: Path of the packed source on the host. Only the action plugin sets it.
    type: path
author: Rabbitry
"""

RETURN = """
remarks: {description: Lines that name what was removed., type: list, elements: str, returned: if it was due}
path: {description: Directory of the release., type: str, returned: always}
digest: {description: The name of the release., type: str, returned: always}
venv: {description: The name of its environment., type: str, returned: always}
needs_servers: {description: Whether the import waits for the servers., type: bool, returned: if it does}
import_seconds: {description: How long the import took., type: float, returned: if it was imported}
report:
  description: The settings of the application that the stack fits itself to.
  type: dict
  returned: success
notes:
  description: Settings of the application that have no effect, and what the build has found, if it was
    imported in this run; changes made by hand that were undone.
  type: list
  elements: dict
  returned: changed
"""


from pathlib import Path

from ..module_utils.arguments.release import ARGUMENTS
from ..module_utils.module import ansible_module
from ..module_utils.releases.history import report_of
from ..module_utils.releases.installing.in_use import try_in_use
from ..module_utils.releases.installing.install import converge
from ..module_utils.releases.restore import convert_archives
from ..module_utils.services.put_back import around_build


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        params, check = module.params, module.check_mode
        if (release := params["report_of"]) is not None:
            module.exit_json(changed=False, report=report_of(params["home"], release, params["run"]))
        if not check:
            convert_archives(Path(params["home"]))
        # Once the servers are changed, only the new variables have their addresses.
        with around_build(params["home"], params["owner"], applies=params["before_servers"] and not check):
            module.exit_json(**(try_in_use if params["kept"] else converge)(params, check))


if __name__ == "__main__":
    main()
