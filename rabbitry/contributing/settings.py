"""Writes what follows from the settings' declarations: their defaults, their types and the roles' table."""

from __future__ import annotations

import json
import textwrap
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import get_type_hints

import yaml
from ansible_collections.rabbitry.stack.plugins.plugin_utils.collection import role_options
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.application_roles import ApplicationRoles
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.make import Plan
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import APP_KEYS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_types import App
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.option import MODEL, Option
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.setting import Setting
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import CHAPTERS, STACK

TYPES = "plugins/plugin_utils/schema/stack_types.py"
TABLE, WIRING = "plugins/plugin_utils/plan/table.yml", "plugins/plugin_utils/plan/wiring.yml"
WIDTH = 130  # of comments; yamllint allows 160
DEFAULTS_HEAD = """\
# The variables of a stack with their defaults. Written by `./inv render` from plugins/plugin_utils/schema/.
# Set your own values in group_vars/ENV.yml, or for a group or a host; `./inv describe` prints the result.
"""
TYPES_HEAD = '''"""The types of the settings. Written by `./inv render` from their declarations."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NotRequired, Required, TypedDict

from .value_types import AppExtras, AppNames, Command, Definition, Directory, Environment, WorkerExtras
'''
TABLE_HEAD = """\
# Hands the settings and the plan to the roles; an inventory may override any of these variables.
# Written by `./inv render` from wiring.yml, and from the names that the roles' variables share with the plan.
"""
ROLE_SPECS = "roles/celery_app/meta/argument_specs.yml"
ROLE_HEAD = "# `./inv render` writes the rest of this file from plugins/plugin_utils/schema/.\n"
# In a role's specification, this comment puts the variables below it under one title of the role's defaults.
SUBJECT = "## "
# The subjects of the settings that the role celery_app has; any other setting comes under RELEASES.
RELEASES = "Releases"
SUBJECTS = {
    **dict.fromkeys(("constraints", "groups", "extras", "python_mirror", "packages"), "Python and packages"),
    **dict.fromkeys(("user_groups", "public"), "Account and directories"),
    **dict.fromkeys(("task_outcomes", "keep_failed_arguments"), "Task logs and outcomes"),
}
COPIED = "  # `./inv render` copies from plugins/plugin_utils/schema/: "
# The description of a role's variable begins with this word if only Rabbitry's own playbooks set it.
INTERNAL = "Internal. "
PYTHON_TYPES = {"path": "str", "raw": "object", "list": "list[object]", "dict": "dict[str, object]"}


def files(root: Path) -> dict[Path, str]:
    """Return the three files that are written whole, with the text that each should have."""
    return {root / MODEL: defaults(), root / TYPES: types(), root / TABLE: table(root)}


def role_specs(root: Path) -> dict[Path, str]:
    """Return the argument specs of all roles, with what the settings add to them.

    Those of celery_app end with its settings. A line that ends with COPIED and a setting's name gets that
    setting's default.
    """
    texts = {path: path.read_text("utf-8") for path in sorted(root.glob("roles/*/meta/argument_specs.yml"))}
    subjects: dict[str, dict[str, object]] = {}
    for key, setting in APP_KEYS.items():
        if setting.in_role:
            subjects.setdefault(SUBJECTS.get(key, RELEASES), {})[f"celery_app_{key}"] = _role_spec(setting)
    end = ROLE_HEAD + "\n".join(f"{SUBJECT}{title}\n{as_yaml(specs)}" for title, specs in subjects.items())
    by_hand = texts[root / ROLE_SPECS].partition(ROLE_HEAD)[0].rstrip(" ")
    texts[root / ROLE_SPECS] = by_hand + textwrap.indent(end, " " * 6)
    return {path: "".join(map(with_copy, text.splitlines(keepends=True))) for path, text in texts.items()}


def with_copy(line: str) -> str:
    """Return a line of a role's specs, with the current default of the setting that it names after COPIED."""
    copied = line.partition(COPIED)[2].strip()
    if not copied:
        return line
    variable, _, key = copied.partition(".")
    option = (STACK[variable].options or {})[key] if key else STACK[variable]
    return f"{line.partition(':')[0]}: {json.dumps(option.default)}{COPIED}{copied}\n"


def sentences(setting: Setting) -> str:
    """Return all that a declaration says of its setting, as whole sentences."""
    return f"{setting.description[0].upper()}{setting.description[1:]}. {setting.more}".rstrip()


def defaults() -> str:
    """Return stack.yml: each setting with its sentences and its default."""
    text = DEFAULTS_HEAD
    for chapter in CHAPTERS:
        text += f"\n## {chapter.title}\n"
        text += f"{comment(chapter.introduction)}\n" if chapter.introduction else ""
        for name, setting in chapter.settings.items():
            choices = ", ".join(f"`{choice}`" for choice in setting.choices)
            text += comment(sentences(setting) + (f" One of {choices}." if setting.choices[1:] else ""))
            keys = {key: one.default for key, one in (setting.options or {}).items() if one.default}
            text += comment(f"Defaults of its keys: {json.dumps(keys)}") if keys else ""
            text += as_yaml({name: setting.default})
    return text


def types() -> str:
    """Return the source of the types of the settings' mappings, of an application and of the stack."""
    text = TYPES_HEAD
    for name, base, variable in (
        ("Backup", "TypedDict", "stack_backup"),
        ("Worker", "WorkerExtras", "stack_workers"),
        ("Program", "TypedDict", "stack_programs"),
        ("SmokeTaskEntry", "TypedDict", "stack_app_smoke_tasks"),
        ("Need", "TypedDict", "stack_app_needs"),
    ):
        setting = STACK[variable]
        about = f"{'An entry' if setting.elements else 'The keys'} of `{variable}`."
        text += _class(f"{name}({base}, total=False)", about, (setting.elements or setting).options or {})
    about = "The settings that the inventory can give an application, by their keys in `stack_apps`."
    text += _class("AppSettings(AppExtras, total=False)", about, APP_KEYS)
    about = "An application as `stack_apps` declares it, or the settings of a project that shares the stack."
    text += _class("AppEntry(AppSettings, AppNames)", about, {}).removesuffix("\n")
    about = "The `stack_*` variables of a host in their types; None for one that is invalid or has no value."
    text += _class("StackVariables(TypedDict)", about, STACK, " | None")
    text += "    # The labels of the applications that have only the servers.\n"
    text += "    servers_only: NotRequired[list[str]]\n"
    text += "    # The Redis database of the single application.\n    only_db: NotRequired[int]\n"
    text += "    # The first application, if it was removed.\n    lacks_first: NotRequired[str]\n"
    own = {name: setting for name, setting in STACK.items() if setting.scope == "stack"}
    values = _class("StackValues", "The checked settings that belong to no application.", own)
    return text + values.replace("class ", "@dataclass(frozen=True, kw_only=True, repr=False)\nclass ", 1)


def table(root: Path) -> str:
    """Return table.yml: the entries of wiring.yml, and those that follow from a variable's name."""
    written: dict[str, object] = yaml.safe_load((root / WIRING).read_text("utf-8"))
    entries = dict(_by_name(role_options(root / "roles", yaml.safe_load))) | written
    return TABLE_HEAD + as_yaml({name: value for name, value in entries.items() if value is not None})


def as_yaml(variables: Mapping[str, object]) -> str:
    """Return the variables as YAML, in the style of the files that are written by hand."""
    return yaml.dump(variables, Dumper=_Dumper, sort_keys=False, allow_unicode=True, width=WIDTH + 10)


def _role_spec(setting: Setting) -> dict[str, object]:
    """Return a setting as an option of a role's argument specs."""
    elements = setting.elements and setting.elements.type
    optional = {"elements": elements, "choices": [*setting.choices], "no_log": setting.secret}
    return {
        "description": (INTERNAL if setting.in_role == "internal" else "") + sentences(setting),
        "type": setting.type,
        **{key: value for key, value in optional.items() if value},
        "default": setting.default,
    }


def _by_name(roles: Mapping[str, Mapping[str, Option]]) -> Iterator[tuple[str, str]]:
    """Yield a template for each variable `ROLE_x` that is named after a setting or a value of the plan."""
    for role, variables in roles.items():
        sources = _sources(role)
        for variable in variables:
            key = variable.removeprefix(f"{role}_")
            if prefix := next((prefix for prefix, keys in sources.items() if key in keys), ""):
                yield variable, f"{{{{ {prefix}{key} }}}}"


def _sources(role: str) -> dict[str, set[str]]:
    """Return where a role's variable may come from, nearest first: {start of an expression: its keys}."""
    settings = {
        prefix: {name.removeprefix(prefix) for name in STACK} for prefix in (f"stack_{role}_", "stack_")
    }
    if part := get_type_hints(ApplicationRoles).get(role):
        # The type lacks a new setting until it is written.
        of_app = {*App.__annotations__, *APP_KEYS}
        return {f"wiring_app_roles.{role}.": set(part.__annotations__), "wiring_app.": of_app} | settings
    if part := get_type_hints(Plan).get(role):
        return {f"rabbitry_plan.{role}.": set(part.__annotations__)} | settings
    return {}


def _class(head: str, about: str, keys: Mapping[str, Option], suffix: str = "") -> str:
    rows = (
        f"    {key}: {f'Required[{_type(option)}]' if option.required else _type(option)}{suffix}\n"
        for key, option in keys.items()
    )
    return f'\n\nclass {head}:\n    """{about}"""\n\n{"".join(rows)}'


def _type(option: Option) -> str:
    if option.elements:
        return f"list[{_type(option.elements)}]"
    return option.shape or PYTHON_TYPES.get(option.type, option.type)


def comment(text: str) -> str:
    """Return a text as the lines of a YAML comment."""
    lines = textwrap.wrap(text, WIDTH, break_long_words=False, break_on_hyphens=False)
    return "".join(f"# {line}\n" for line in lines)


class _Dumper(yaml.SafeDumper):
    """A YAML dumper that indents lists, puts templates in double quotes, and folds long ones."""

    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        super().increase_indent(flow, False)

    def represent_text(self, text: str) -> yaml.ScalarNode:
        style = ">" if len(text) > WIDTH - 10 else '"' if "{{" in text or not text else None
        return self.represent_scalar("tag:yaml.org,2002:str", text, style=style)

    def represent_list(self, items: list[object]) -> yaml.SequenceNode:  # type: ignore[override]
        is_flat = not any(isinstance(item, dict) for item in items)
        return self.represent_sequence("tag:yaml.org,2002:seq", items, flow_style=is_flat)


_Dumper.add_representer(str, _Dumper.represent_text)
_Dumper.add_representer(list, _Dumper.represent_list)
