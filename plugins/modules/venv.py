#!/usr/bin/python
"""Build a Python environment from a lock file beside the earlier ones."""

from __future__ import annotations

DOCUMENTATION = """
module: venv
short_description: Build a Python environment from a lock file with hashes
description:
  - Builds C(<home>/venvs/<digest>) with uv, from a lock file that has a hash for every package.
    M(rabbitry.stack.release) puts it in use.
  - An application's own lock file takes precedence. Packages that it lacks are taken from O(lock).
  - Where the application leaves a version open, that of the environment in use is kept if it fits, unless
    O(lock) is of another series of Celery.
  - The digest depends on the lock files, the requirements and the version of Python. As long as it is the
    same, nothing is built.
  - An environment with files that were changed or removed by hand is built again with the same versions, if
    it is this one or the one in use. Its services are then due for a restart.
options:
  owner:
    description: Name of the ledger that records the environment.
    type: str
    required: true
  home:
    description: The application's directory on the host, which contains C(venvs).
    type: path
    default: /opt/rabbitry
  lock:
    description: Text of the lock file, a requirements file with the version and hashes of every package.
    type: str
    required: true
  requirements:
    description:
      - Text of the application's requirements, if they do not pin all versions. Where possible, the versions
        in O(lock) are installed.
    type: str
    default: ""
  leading:
    description: Text of a requirements file with the packages whose versions O(requirements) must not change.
    type: str
    default: ""
  own_lock:
    description: Text of the application's own lock file, which pins all packages that it needs.
    type: str
    default: ""
  package:
    description:
      - The application itself if it is installed as a package. It is the path of a wheel on the controller,
        or a package with its version such as C(shop==1.4.2).
    type: str
    default: ""
  package_digest:
    description: Checksum of the wheel's source; another source makes another environment.
    type: str
    default: ""
  files:
    description:
      - Package files that O(own_lock) and O(requirements) refer to as C(${RABBITRY_FILES}/NAME), with their
        paths on the controller by these names.
    type: dict
    default: {}
  use:
    description: An existing environment on the host to use. Then nothing is built.
    type: str
    default: ""
  python:
    description:
      - Path of the interpreter, or a version such as V(3.12); empty for one that O(wish) allows, by
        preference the system's. uv downloads a version that the host lacks into C(<home>/pythons).
    type: str
    default: ""
  wish:
    description:
      - The Pythons that the project allows, as M(rabbitry.stack.source) returns them. The environment in use
        keeps its Python as long as this is the same.
    type: dict
    default: {}
  mirror:
    description: Where uv downloads a Python, a mirror or a list of downloads; empty for its usual place.
    type: str
    default: ""
    no_log: true
  uv:
    description:
      - Path of uv on the host. Without it, uv is taken from PATH, or else installed from O(uv_lock) into
        C(<home>/uv).
    type: str
    default: ""
  uv_lock:
    description: Text of the lock file from which uv itself is installed.
    type: str
    default: ""
  ca_file:
    description: File with the certificates to trust; empty for those of the system.
    type: str
    default: ""
  index:
    description: URL of the package index, with its login if needed; empty for the one that the account has
      configured.
    type: str
    default: ""
    no_log: true
  keep:
    description: Number of environments to keep, including the one in use.
    type: int
    default: 3
  archive:
    description: Path of the archive with the package files on the host. Only the action plugin sets it.
    type: path
author: Rabbitry
"""

RETURN = """
path:
  description: Directory of the environment.
  type: str
  returned: always
digest:
  description: The digest of the environment, which is its name.
  type: str
  returned: always
notes:
  description: Changes made by hand that were undone, or could not be; a Python that is new or does not fit;
    packages that have another version now.
  type: list
  elements: dict
  returned: always
"""

import time
from functools import cache
from pathlib import Path
from typing import Any

from ..module_utils.arguments.venv import ARGUMENTS
from ..module_utils.module import ansible_module
from ..module_utils.packages.libraries import hint_for
from ..module_utils.records.ledger import Ledger
from ..module_utils.releases import manifest, repair, side_by_side
from ..module_utils.releases.error import DeploymentError
from ..module_utils.releases.history import History
from ..module_utils.services.put_back import around_build
from ..module_utils.virtualenv import build, chosen_python, pythons, rebuild, uv
from ..module_utils.virtualenv.build import Recipe, is_built


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        try:
            with around_build(module.params["home"], module.params["owner"], applies=not module.check_mode):
                module.exit_json(**converge(module.params, module.check_mode))
        except DeploymentError as error:
            # A hint to install a missing system library helps more than the one for a failed build.
            error.hint = hint_for("\n".join(error.log)) or error.hint
            raise


def converge(params: dict[str, Any], check: bool) -> dict[str, Any]:
    """Build an application's virtual environment, and return the module's result. With `check`,
    only report whether that would change the host.

    With `"needed": True` in the result, the caller has to send the package files and call again.
    """
    home = Path(params["home"])
    if params["use"]:
        return {"changed": False, "path": build.given(params["use"]), "digest": "", "notes": []}
    environments = side_by_side.VersionedDirectory(home, "venv")
    wish = pythons.Wish(**params["wish"])
    python = chosen_python.for_application(home, params["python"], params["wish"])
    recipe = Recipe.of(params, python)
    digest = recipe.digest
    notes = [chosen_python.unfit_note(python, params["python"], wish)] if python.unfit else []
    old_digest = environments.linked("venv")
    built = is_built(environments, recipe) and not python.download
    began = time.time()
    complete = dict.fromkeys(filter(None, [repair.in_use(environments), digest if built else ""]))
    # One of the recipe that is not `built` is removed below.
    damage = {other: repair.damage(environments, other) for other in complete if built or other != digest}
    changed = not built or any(damage.values())
    result: dict[str, Any] = {
        "changed": changed,
        "path": str(environments.path(digest)),
        "digest": digest,
        "notes": notes,
    }
    if changed:
        undone = [
            f"{manifest.sentence(environments.path(damaged), found)}\n"
            for damaged, found in damage.items()
            if found
        ]
        after = f"venvs/{digest}\n" + (f"downloads Python {python.version}\n" if python.download else "")
        result["diff"] = {"before": "".join([f"venvs/{old_digest}\n", *undone]), "after": after}
    if check:
        return result
    has_files = params["files"] or params["package"].endswith(".whl")
    if (not built or any(damage.values())) and has_files and not params["archive"]:
        return {**result, "needed": True}
    ledger = Ledger(params["owner"])
    for sound in (one for one, found in damage.items() if not found):
        rebuild.confirm(environments, sound, began, ledger)
    if changed:
        with environments.locked(ledger):
            # The system's Python has what installs uv, and is there before a download.
            program = cache(lambda: build.uv_for(params, home, uv.find_python("")[0], ledger))
            if python.download:
                build.download(home, python, program(), params["mirror"], ledger)
                why = f"celery_app_python is `{params['python']}`" if params["python"] else wish.text
                message = f"downloaded Python {python.version} into {home / pythons.FOLDER}: {why}"
                notes.append({"message": message, "hint": ""})
            for one, found in ((damaged, found) for damaged, found in damage.items() if found):
                result["notes"].append(rebuild.rebuild(environments, one, found, recipe, program(), ledger))
            if not is_built(environments, recipe):
                try:
                    notes += build.build(environments, recipe, program(), ledger)
                except DeploymentError as error:
                    if python.unfit:
                        message = f"{notes[0]['message']}; {error.message}"
                        raise DeploymentError(message, notes[0]["hint"], error.log) from error
                    raise
            used = {release.venv for release in History(home).used(params["keep"])}
            used |= {digest, environments.linked("venv")}
            environments.prune(params["keep"], used - {""}, ledger)
    chosen_python.record(environments, digest, python, pythons.asked(params["python"], wish), ledger)
    environments.record(digest, ledger)
    ledger.save()
    return result


if __name__ == "__main__":
    main()
