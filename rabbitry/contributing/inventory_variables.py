"""The page of the stack's variables: each with what it decides, its type, its default and its file."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator

from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.projects import URLS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import DECISIONS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.broker import OBJECTS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.forms import FORMS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.option import Option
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
PATH = re.compile(r"(?<![\w/])(?:docs|roles)/[\w/-]+\.md")
GENERATED = "generated"


def page() -> str:
    """Return the variables by their chapters."""
    text = ""
    for chapter in CHAPTERS:
        text += "\n\n".join(filter(None, (f"\n## {chapter.title}", chapter.introduction))) + "\n"
        text += "".join(_section(name, setting) for name, setting in chapter.settings.items())
    return PATH.sub(_link, text).replace("./inv ", "rabbitry ")


def _link(path: re.Match[str]) -> str:
    return f"[{path[0].removeprefix('docs/')}]({posixpath.relpath(path[0], posixpath.dirname(PAGE))})"


def _section(name: str, setting: Setting) -> str:
    """Return a variable's heading, its type, default and file, its meaning and its keys."""
    facts = "; ".join(filter(None, (_facts(setting), _file(name, _default(setting.default)))))
    about = ". ".join(filter(None, (setting.description, setting.more.removesuffix("."))))
    text = f"\n### `{name}`\n\n*{facts}*\n\n{about[0].upper()}{about[1:]}.\n"
    # The keys of the broker's objects are RabbitMQ's own, and those of an application are the variables.
    keys = f"Keys: {_keys_inline(setting)}.\n" if name in OBJECTS else "".join(_key_items("", setting))
    return f"{text}\n{keys}" if keys and name != "stack_apps" else text


def _facts(option: Option) -> str:
    default = _default(option.default)
    return f"{_type(option)}; default: {default}" if default else _type(option)


def _keys_inline(option: Option) -> str:
    """List an option's keys in one line: required ones in bold, each with its type unless that is text."""
    keys = []
    for key, inner in ((option.elements or option).options or {}).items():
        kind = _keys_inline(inner) or _type(inner)
        keys.append(_key(key, inner) + ("" if kind == TYPES["str"] else f" ({kind})"))
    return ", ".join(keys)


def _key_items(indent: str, option: Option) -> Iterator[str]:
    """Yield an item of a list for each key that a mapping, or each entry of a list, may have."""
    for key, inner in ((option.elements or option).options or {}).items():
        yield f"{indent}- {_key(key, inner)} ({_facts(inner)}): {inner.description}\n"
        yield from _key_items(f"{indent}    ", inner)


def _key(name: str, option: Option) -> str:
    return f"**`{name}`**" if option.required else f"`{name}`"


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
        item = _type(option.elements)
        return "list of texts" if item == TYPES["str"] else f"list, each item: {item}"
    return TYPES[option.type]


def _file(name: str, default: str) -> str:
    """Return the file in which a project writes the variable; "" for the environment's."""
    if name in URLS:
        return "Rabbitry sets it, for use in your templates"
    if default == GENERATED or name == DATABASE:
        return "vault"
    return "`settings.yml`" if name in DECISIONS.values() else ""


def _default(value: object) -> str:
    """Format a variable's default; one that Ansible works out is `computed` or `generated`."""
    text = str(value)
    if "builtin.password" in text:
        return GENERATED
    if "{{" in text:
        return "computed"
    if value in (None, "", (), [], {}):
        return ""
    return f"`{text.lower() if isinstance(value, bool) else text.replace(chr(39), '')}`"
