"""The page of the stack's variables: each with what it decides, its type, its default and its file."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.projects import URLS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import DECISIONS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.broker import OBJECTS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.forms import FORMS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.option import MODEL, Option
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.setting import Setting
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import CHAPTERS

from rabbitry.projects.secrets_file import DATABASE

PAGE = "docs/reference/variables.md"
TYPES = {
    "str": "text",
    "path": "path",
    "int": "integer",
    "float": "number",
    "bool": "boolean",
    "list": "list",
    "dict": "mapping",
    "raw": "any",
}
GENERATED = "generated"
SHARED = "projects.md#several-projects-on-one-machine"
HEAD = f"""# Variables

<!-- Written by `./inv render` from plugins/plugin_utils/schema/; edit that. -->

You configure a stack with these YAML variables. After you change one, run `rabbitry up`. If a
value is invalid, `up` stops before it changes anything. The last column names the variable's file:

| file | where to set the variable |
| --- | --- |
| settings | in `.rabbitry/settings.yml`. You can override the value in an environment's file |
| environment | under `vars` in `.rabbitry/ENV.yml`, or for `local` in [that stack's folder]({SHARED}) |
| vault | in the environment's [encrypted vault file](../tls.md#keep-your-own-secrets) |

In the vault file, `secret_environment` adds secret variables to `stack_app_environment`.

If you use a [team's folder](../team.md), set all variables in `inventory/group_vars/` instead.
For each group or host, Ansible reads only the first of `NAME` (a file or a folder), `NAME.yml`,
`NAME.yaml` and `NAME.json`. Commands write into that one, and `up` warns of the others.

A row that begins with a dot describes an option inside the variable above it. Options in bold are required.

Where a default is "computed", [stack.yml](../../{MODEL}) shows how Rabbitry computes it.

In an environment's file, you can also set the variables of Rabbitry's Ansible roles, such as
`rabbitmq_settings` and `redis_max_memory`. [Each role's README](ansible.md#one-role-alone) lists them.
"""
TABLE = "| variable | meaning | type | default | file |\n| --- | --- | --- | --- | --- |\n"


def page() -> str:
    """Return the text of the page, which lists the variables by their chapters."""
    text = HEAD
    for chapter in CHAPTERS:
        text += "\n\n".join(filter(None, (f"\n## {chapter.title}", chapter.introduction, TABLE)))
        text += "".join(_rows(name, setting) for name, setting in chapter.settings.items())
    return text


def _rows(name: str, setting: Setting) -> str:
    """Return the row of a variable, and those of its keys."""
    default = _default(setting.default)
    # The keys of the broker's objects are RabbitMQ's own, and need no description.
    keys = _keys_inline(setting) if name in OBJECTS else ""
    about = f"{setting.description}: {keys}" if keys else setting.description
    more = setting.more.replace("./inv ", "rabbitry ").removesuffix(".")
    row = _row(name, f"{about}. {more}" if more else about, _type(setting), default, _file(name, default))
    # An application's keys are the variables of the same names.
    return row if keys or name == "stack_apps" else row + "".join(_key_rows("", setting))


def _row(name: str, about: str, *more: str) -> str:
    cells = (f"`{name}`", about.replace("|", r"\|"), *more)
    return f"| {' | '.join(cells)} |\n"


def _keys_inline(option: Option) -> str:
    """List an option's keys in one line: required ones in bold, each with its type unless that is text."""
    keys = []
    for key, inner in ((option.elements or option).options or {}).items():
        kind = _keys_inline(inner) or _type(inner)
        keys.append(
            (f"**`{key}`**" if inner.required else f"`{key}`")
            + ("" if kind == TYPES["str"] else f" ({kind})")
        )
    return ", ".join(keys)


def _key_rows(above: str, option: Option) -> Iterator[str]:
    """Yield a table row for each key that a mapping, or each entry of a list, may have."""
    for key, inner in ((option.elements or option).options or {}).items():
        default = [] if inner.default in (None, ()) else [_default(inner.default)]
        last = ["required"] if inner.required else default
        yield _row(f"{above}.{key}", inner.description, _type(inner), *last)
        yield from _key_rows(f"{above}.{key}", inner)


def _type(option: Option) -> str:
    """Describe the values that a variable accepts: its choices, its range, its form or its type."""
    if option.choices:
        return ", ".join(f"`{choice}`" for choice in option.choices)
    if option.minimum is not None and option.maximum is not None:
        return f"{option.minimum} to {option.maximum}"
    if option.minimum:
        return f"{option.minimum} or more"
    if option.type == "raw" and option.form:
        return FORMS[option.form].description
    if option.elements and not option.elements.options:
        return f"list, each item: {_type(option.elements)}"
    return TYPES[option.type]


def _file(name: str, default: str) -> str:
    """Return the word for the file in which a project writes the variable."""
    if name in URLS:
        return "none: Rabbitry sets it, for use in your templates"
    if default == GENERATED or name == DATABASE:
        return "vault"
    return "settings" if name in DECISIONS.values() else "environment"


def _default(value: object) -> str:
    """Format a variable's default for the table; one that Ansible works out is `computed` or `generated`."""
    text = str(value)
    if "builtin.password" in text:
        return GENERATED
    if "{{" in text:
        return "computed"
    if value in ("", [], {}):
        return "empty"
    return f"`{text.lower() if isinstance(value, bool) else text.replace(chr(39), '')}`"
