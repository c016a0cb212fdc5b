"""Finds which of the user's files sets a variable, or should set it, and names that file in hints."""

from __future__ import annotations

import math
import re
import shlex
from contextlib import suppress
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import group_files

# How texts speak of that file; hosts and plugins do not know it.
PLACE = re.compile(r"your group_vars|(?<![\w/])inventory/group_vars/all/stack\.yml")
VARIABLE = re.compile(r"\b(?:stack|rabbitmq|redis|celery|flower)_[a-z_]+")
# A list to which a hint adds; a host does not know the user's entries.
ADDITION = re.compile(
    r"(?P<before>hint:.*?(?:stack_app_|stack_apps \((?P<app>[\w-]+)\)\.)"
    r"(?P<key>packages|writable|directories): )(?P<list>\[[\w ,./+@-]+\])"
)


def top_indent(text: str) -> str:
    """The spaces before the top-level keys of a YAML text."""
    return min(re.findall(r"""(?m)^( *)(?:["'\w]|[^\s#]+:)""", text), key=len, default="")


def stack_variables(text: str) -> dict[str, str]:
    """{name: the rest of its line} of the top-level `stack_` variables in YAML, which need not be valid."""
    import yaml

    text = "\n".join(text.removeprefix("\ufeff").splitlines())
    found = dict(re.findall(rf"""(?m)^{top_indent(text)}["']?(stack_\w+)["']? *: *(.*)""", text))
    # YAML has further ways to write a key, such as a merge.
    with suppress(yaml.YAMLError, RecursionError):
        tops = [yaml.compose(text, yaml.SafeLoader)] if "stack_" in text else []
        for top in tops:
            for key, value in top.value if isinstance(top, yaml.MappingNode) else ():
                if key.value == "<<":
                    merged = value.value if isinstance(value, yaml.SequenceNode) else [value]
                    tops += [node for node in merged if node not in tops]
                elif (
                    isinstance(key, yaml.ScalarNode)
                    and key.value.startswith("stack_")
                    and not found.get(key.value)
                ):
                    found[key.value] = value.value if isinstance(value, yaml.ScalarNode) else ""
    return found


def with_paths(text: str, env: str, inventory: Path, settings: Path | None) -> str:
    """`text` with a path wherever it speaks of the file of variables. The first variable of each paragraph
    decides between the files of the environment `env` and the `settings` of the command's project.

    A list to which a hint adds keeps the entries that it has in that file.
    """

    def with_path(paragraph: str) -> str:
        named = VARIABLE.search(paragraph)
        variable = named[0] if named else ""
        return PLACE.sub(lambda _: _described(file_for(variable, env, inventory, settings)), paragraph)

    def with_entries(hint: re.Match[str]) -> str:
        path = file_for(f"stack_app_{hint['key']}", env, inventory, settings)
        return hint["before"] + _with_entries(hint["list"], hint["key"], hint["app"], path)

    text = ADDITION.sub(with_entries, text)
    return "\n\n".join(map(with_path, text.split("\n\n"))) if PLACE.search(text) else text


def file_for(variable: str, env: str, inventory: Path, settings: Path | None) -> Path:
    """The file that sets a variable for the environment `env`, or else the one in which it belongs."""
    # Imported here, because few texts need it.
    from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import DECISIONS

    own, common = (group_file(inventory, group, variable) for group in (env, "all"))
    is_of_app = variable in DECISIONS.values()
    if settings and projects.project_of(inventory.parent):
        by_rank = (own, inventory, settings)
        usual = settings if is_of_app else inventory
        return next((path for path in by_rank if _has_key(path, variable)), usual)
    if settings and is_of_app:
        return settings
    return own if _has_key(inventory, env) or own.exists() else common


def group_file(inventory: Path, group: str, variable: str = "", new: str = "stack.yml") -> Path:
    """The file of a group that Ansible reads for `variable`; `new` is its name if it is new in a folder."""
    return group_files.file_for(group_files.folder_of(inventory), group, variable, new)


def _with_entries(added: str, key: str, app: str | None, path: Path) -> str:
    """The YAML list `added`, after the file's entries for `key` of `app`, or else for `stack_app_KEY`."""
    import yaml

    def entries(node: object) -> list[object]:
        if not isinstance(node, dict):
            return []
        apps = (one for one in node.get("stack_apps", ()) if isinstance(one, dict))
        own = next((one.get(key) for one in apps if one.get("name") == app), node.get(f"stack_app_{key}"))
        return own if isinstance(own, list) else [name for part in node.values() for name in entries(part)]

    with suppress(OSError, yaml.YAMLError):
        # This loader ignores tags such as `!vault`.
        names = entries(yaml.load(path.read_bytes(), yaml.BaseLoader))
        names += [name for name in yaml.safe_load(added) if name not in names]
        return yaml.safe_dump(names, default_flow_style=True, width=math.inf).strip()
    return added


def _has_key(path: Path, key: str) -> bool:
    return bool(key and re.search(rf"(?m)^ *{re.escape(key)}:", files.text_or_empty(path)))


def _described(path: Path) -> str:
    is_inventory = projects.project_of(path.parent) and path.name != projects.SETTINGS
    return f"`vars` of {from_here(path)}" if is_inventory else from_here(path)


def from_here(path: Path) -> str:
    """A path as the user types it in the current folder."""
    with suppress(OSError, ValueError):
        path = path.relative_to(Path.cwd())
    return shlex.quote(str(path))
