"""Writes a role's defaults/main.yml from its argument specification: each variable with its meaning."""

from __future__ import annotations

import re
from collections.abc import Container, Mapping
from pathlib import Path
from typing import TypedDict

import yaml

from rabbitry.contributing.settings import INTERNAL, SUBJECT, TABLE, as_yaml, comment, table
from rabbitry.errors import StackError

HEAD = """\
# The variables of the role {role}, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
"""
IN_A_STACK = f"""\
# In a stack, the variables that {TABLE} lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.
"""
INTERNAL_SUBJECT = "Internal: only Rabbitry's own playbooks set these"
# In a specification: the title of a subject, or the name of a variable.
OUTLINE = re.compile(rf"^ {{6}}(?:{SUBJECT}(.+)|(\w+):)", re.M)
TEMPLATE = re.compile(r"^(\w+): .*{{.*\n(?: .*\n)*", re.M)


class Variable(TypedDict, total=False):
    """An option of a role's argument specification, as far as its documentation shows it."""

    description: str | list[str]
    type: str
    elements: str
    required: bool
    default: object
    choices: list[str]
    options: Mapping[str, Variable]


def files(root: Path) -> dict[Path, str]:
    """Return the defaults of all roles, with the text that each should have."""
    set_by_stack = yaml.safe_load(table(root))
    texts = {}
    for specs in sorted(root.glob("roles/*/meta/argument_specs.yml")):
        role = specs.parents[1]
        path = role / "defaults/main.yml"
        old = path.read_text("utf-8") if path.exists() else ""
        texts[path] = defaults(role.name, specs.read_text("utf-8"), old, set_by_stack)
    return texts


def defaults(role: str, specs: str, old: str, set_by_stack: Container[str]) -> str:
    """Return a role's defaults by the subjects of the text `specs`, with the templates of the text `old`."""
    variables: dict[str, Variable] = yaml.safe_load(specs)["argument_specs"]["main"]["options"]
    templates = {found[1]: found[0] for found in TEMPLATE.finditer(old)}
    subjects: dict[str, str] = {}
    subject, internal = "Variables", ""
    for title, name in OUTLINE.findall(specs):
        subject = title or subject
        if name not in variables:
            continue
        entry = _entry(role, name, variables[name], templates.get(name, ""))
        if is_internal(variables[name]):
            internal += entry
        else:
            subjects[subject] = subjects.get(subject, "") + entry
    subjects[INTERNAL_SUBJECT] = internal
    head = HEAD.format(role=role) + (IN_A_STACK if any(name in set_by_stack for name in variables) else "")
    return head + "".join(f"\n{SUBJECT}{title}\n{text}" for title, text in subjects.items() if text)


def meaning(variable: Variable) -> str:
    """Return a variable's description on one line, followed by its choices."""
    described = variable.get("description", "")
    text = described if isinstance(described, str) else " ".join(described)
    choices = [f"`{choice}`" for choice in variable.get("choices", []) if choice]
    if any(choice not in text for choice in choices):
        text += f" One of {', '.join(choices)}."
    return " ".join(text.split())


def is_internal(variable: Variable) -> bool:
    """Whether only Rabbitry's own playbooks set the variable."""
    return meaning(variable).startswith(INTERNAL)


def _entry(role: str, name: str, variable: Variable, template: str) -> str:
    """Return a variable's comment and its line; the line of a required one is a comment too."""
    text = meaning(variable).removeprefix(INTERNAL)
    if keys := [key for key, one in variable.get("options", {}).items() if not is_internal(one)]:
        text += f" README.md explains the keys of an entry: {', '.join(keys)}."
    if variable.get("required"):
        return f"\n{comment(f'{text} You must set it.')}# {name}:\n"
    if template:
        usual = f" Usually `{variable['default']}`." if "default" in variable else ""
        return f"\n{comment(text + usual)}{template}"
    if "default" not in variable:
        raise StackError(
            f"`{name}` is not required, and has no default in roles/{role}/meta/argument_specs.yml",
            f"give it a `default` there, or a template in roles/{role}/defaults/main.yml",
        )
    return f"\n{comment(text)}{as_yaml({name: variable['default']})}"
