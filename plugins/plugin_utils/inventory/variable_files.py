"""Reads the files that a host's variables come from, for what Ansible's resulting values do not show."""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import is_encrypted

from ...module_utils.stack import projects
from ..collection import COLLECTION
from ..schema.app_types import App
from ..stack.description import stack_hosts
from . import group_files, open_variables
from .variables import PREFIX

# A file that a further line would spoil: a vault, a mapping in braces, or a document that has ended.
CLOSED = re.compile(r"(?m)^(?:\$ANSIBLE_VAULT|(?:--- *)?\{|\.\.\.\s*$)")
# Where a playbook of the user's own usually has variables, from its folder.
BESIDE_PLAYBOOK = ("*.y*ml", "vars/**/*.y*ml", "roles/*/vars/**/*.y*ml", "roles/*/defaults/**/*.y*ml")


def texts(given: Mapping[str, Any], decrypt: Callable[[str], str]) -> Iterator[str]:
    """Yield the text of each file or `-e` option that may define a host's variables; `given` are the
    variables that the host has.

    `decrypt` returns the text of the Ansible Vault at a path.
    """
    extra = context.CLIARGS.get("extra_vars", ())
    yield from (option for option in extra if option.startswith("{"))
    paths = [*(Path(option[1:]).expanduser() for option in extra if option.startswith("@")), *_paths(given)]
    for path in dict.fromkeys(paths):
        text = _read(path)
        with suppress(AnsibleError):
            yield decrypt(str(path.absolute())) if is_encrypted(text) else text


def group_variables(given: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the unresolved variables that the inventory files themselves set for each group of the host, by
    group, if group_vars/all sets them too.

    Only files with `stack_*` variables of groups are read, and no script or plugin runs again.
    """
    sources = [
        str(path)
        for path in _inventory_files(given)
        if PREFIX in (text := _read(path)) and "vars" in text
        if not any(line.startswith(("#!", "plugin:")) for line in text.splitlines())
    ]
    if not sources:
        return {}
    inventory = InventoryManager(DataLoader(), sources)
    host = inventory.hosts.get(given.get("inventory_hostname"))
    # A host's own value is meant to win.
    own = host.vars if host else {}
    of_all = (path for path in _paths(given) if re.search(r"group_vars/all\b(?!-)", path.as_posix()))
    names = {name for path in of_all for name in re.findall(r"(?m)^[^#\w]*(\w+)\W?:", _read(path))} - {*own}
    return {
        group: {name: value for name, value in inventory.groups[group].vars.items() if name in names}
        for group in ("all", *given["group_names"])
        if group in inventory.groups
    }


def append_command(given: Mapping[str, Any], env: str) -> str:
    """Return the shell command that adds the variable `{line}` for all hosts of the environment `env`.

    It is "" if no file takes another line, as an encrypted one or one in JSON does not.
    """
    inventory = Path(str(given.get("inventory_file") or ""))
    if not inventory.is_file():
        return ""
    groups = given["groups"]
    group = env if set(stack_hosts(groups)) <= set(groups.get(env, ())) else "all"
    path = group_files.file_for(group_files.folder_of(inventory), group, new="used_servers.yml")
    text = _read(path)
    is_unreadable = path.exists() and path.stat().st_size and not text
    if is_unreadable or path.suffix == ".json" or CLOSED.search(text):
        return ""
    folder = "" if path.parent.is_dir() else f"mkdir -p {shlex.quote(str(path.parent))} && "
    write = r"printf '\n%s\n'" if text and not text.endswith("\n") else "echo"
    return f"{folder}{write} {{line}} >> {shlex.quote(str(path))}"


def _of_application(given: Mapping[str, Any], state: Path, app: App) -> list[Path]:
    """The files into which `init` or `new app` may have written an application's variables."""
    if app.get("project"):
        return [one.settings_file for one in projects.recorded(state) if one.name == app["name"]]
    return [] if app["name"] else [path for path in dict.fromkeys(_paths(given)) if path.is_file()]


def warnings(given: Mapping[str, Any], state: Path, apps: Sequence[App]) -> list[str]:
    """Warn of the host's files that Ansible ignores, and of variables for which `init` has asked in vain."""
    found = [text for folder, names in _places(given) for text in group_files.warnings(folder, names)]
    for app in apps:
        for path in _of_application(given, state, app):
            found += open_variables.warnings(path, app["environment"] or {})
    return found


def _paths(given: Mapping[str, Any]) -> Iterator[Path]:
    yield from _inventory_files(given)
    yield from [Path(given["rabbitry_settings"])] if "rabbitry_settings" in given else []
    for playbooks in _own_playbooks(given):
        yield from (path for pattern in BESIDE_PLAYBOOK for path in sorted(playbooks.glob(pattern)))
    for folder, names in _places(given):
        yield from (path for name in names for path in group_files.read_by_ansible(folder, name))


def _own_playbooks(given: Mapping[str, Any]) -> list[Path]:
    """The folder of the running playbook, unless that is one of Rabbitry's."""
    playbooks = Path(given.get("playbook_dir") or COLLECTION)
    return [] if playbooks.resolve().is_relative_to(COLLECTION) else [playbooks]


def _places(given: Mapping[str, Any]) -> Iterator[tuple[Path, list[str]]]:
    """Yield each folder host_vars and group_vars with the names that the host has in it."""
    sources = [Path(source) for source in given.get("ansible_inventory_sources", ())]
    existing = [*filter(Path.exists, sources), *_own_playbooks(given)]
    for folder in dict.fromkeys(map(group_files.folder_of, existing)):
        yield folder.with_name("host_vars"), [str(given.get("inventory_hostname"))]
        yield folder, [*given.get("group_names", ()), "all"]


def _inventory_files(given: Mapping[str, Any]) -> Iterator[Path]:
    for source in map(Path, given.get("ansible_inventory_sources", ())):
        paths = sorted(source.iterdir()) if source.is_dir() else [source]
        # Ansible passes over other files of a folder, such as README.md and hosts.yml~.
        yield from (
            path for path in paths if path == source or path.suffix in (*group_files.SUFFIXES, ".ini")
        )


def _read(path: Path) -> str:
    """The text of a file; "" for anything else, such as a list of hosts or a pipe that Ansible has read."""
    with suppress(OSError, ValueError):
        if path.is_file():
            return path.read_text(encoding="utf-8-sig")
    return ""
