"""The collection itself, as it lies on the machine that runs Ansible: its version, roles' variables, code."""

from __future__ import annotations

import os
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

from packaging.specifiers import InvalidSpecifier, SpecifierSet

from ..module_utils.releases import archive
from .fault import Fault
from .schema.option import Option

COLLECTION = Path(__file__).resolve().parents[2]
TABLE = COLLECTION / "plugins/plugin_utils/plan/table.yml"
DEFAULTS = tuple(COLLECTION / "inventory/group_vars/all" / name for name in ("connection.yml", "stack.yml"))
SAMPLE = "roles/celery_app/files/sample"
# In a checkout, the link by which Ansible finds the collection beside its playbooks.
LINK = "playbooks/collections"


def default_variables(loader: Any) -> dict[str, object]:
    """Return the unresolved default of each variable of a stack, and the table for the roles."""
    files = (loader.load_from_file(str(file), trusted_as_template=True) for file in (*DEFAULTS, TABLE))
    return {name: value for variables in files for name, value in (variables or {}).items()}


def resolve_inventory_path(loader: Any, path: str) -> str:
    """Resolve a path from the inventory against the playbook's folder. For a playbook in playbooks/steps or
    beside a known problem the folder of site.yml counts, so that the path means the same in all.
    """
    base = Path(loader.get_basedir())
    if base.match("playbooks/steps"):
        base = base.parent
    elif base.resolve().is_relative_to(COLLECTION / "troubleshooting"):
        base = base.parents[2] / "playbooks"
    return os.path.normpath(base / Path(path).expanduser())


def role_options(roles: Path, load: Callable[[str], Any]) -> dict[str, dict[str, Option]]:
    """Return the variables that each role declares in its argument_specs.yml; `load` parses YAML.

    {role: {variable: option}}.
    """
    found = {}
    for path in sorted(roles.glob("*/meta/argument_specs.yml")):
        document = load(path.read_text(encoding="utf-8"))
        options = document["argument_specs"]["main"].get("options", {})
        found[path.parts[-3]] = {name: Option.from_argument_spec(spec) for name, spec in options.items()}
    return found


def version() -> str:
    """Return Rabbitry's version, from galaxy.yml in a checkout or MANIFEST.json in an installed
    collection.
    """
    path = next(path for name in ("galaxy.yml", "MANIFEST.json") if (path := COLLECTION / name).is_file())
    found = re.search(r'^ *"?version"?: "?([\w.]+)', path.read_text(encoding="utf-8"), re.M)
    return found[1] if found else ""


def version_fault(requires: str, inventory: str) -> Fault | None:
    """Return a fault if an inventory's `requires` is invalid or excludes this Rabbitry version, else None."""
    try:
        if SpecifierSet(requires).contains(version(), prereleases=True):
            return None
    except InvalidSpecifier:
        message = f"`requires` in {inventory} is `{requires}`, which names no versions"
        return Fault(message, f'write `requires: ">={version()}"`')
    message = f"{inventory} works with Rabbitry {requires}, and the installed collection is {version()}"
    return Fault(message, f"ansible-galaxy collection install --force 'rabbitry.stack:{requires}'")


def checksum(part: str) -> str:
    """Return a checksum of the files below the collection's folder `part`; "" if there is no such folder.
    The sample is left out: it is an application, which can be deployed.
    """
    if not (COLLECTION / part).is_dir():
        return ""
    return archive.digest(archive.read(COLLECTION / part, lambda name, _: f"{part}/{name}" in (SAMPLE, LINK)))
