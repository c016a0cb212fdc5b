"""Describes a variable (type, range, form) and reads a value against it, collecting every fault."""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import KW_ONLY, dataclass
from functools import partial
from typing import Any

from ...module_utils.messages import slips
from ..fault import Fault
from .forms import FORMS
from .written import spellings, written

MODEL = "inventory/group_vars/all/stack.yml"
NOTHING = "has no value"
NOT_DECIMAL = re.compile(r"[-+]?(?:0[\dxb]|\d+:)")
TRUE = {"yes", "on", "true", "1", "y", "t"}
FALSE = {"no", "off", "false", "0", "n", "f"}
KINDS = {
    "str": "a text",
    "path": "a path",
    "int": "a whole number",
    "float": "a number",
    "bool": "true or false",
    "list": "a list",
    "dict": "a mapping",
}


class UnquotedError(ValueError):
    """A text lacks its quotes, so YAML has read a number, a boolean or a date."""


@dataclass(frozen=True)
class Option:
    """The schema of one variable or one key of a mapping: its type and allowed values. `minimum` and
    `maximum` bound numbers, and `form` names a format in FORMS. `read` does not fill in the `default`.
    """

    description: str
    default: Any = None
    _: KW_ONLY
    type: str = "str"
    choices: tuple[Any, ...] = ()
    elements: Option | None = None
    options: Mapping[str, Option] | None = None
    required: bool = False
    minimum: float | None = None
    maximum: float | None = None
    form: str = ""
    empty: bool = False
    secret: bool = False
    as_pairs: bool = False
    """Whether a mapping may also be a list of [key, value], as `rabbitmqctl` exports some."""
    some_options: Mapping[str, Option] | None = None
    """The keys whose types are known, of a mapping that may have any others."""
    lines: bool = False
    """Whether a text may have several lines."""
    example: str = ""
    # Roles let Ansible turn 5 into "5"; in the model an unquoted 5.10 is a mistake (it is 5.1).
    scalars: bool = False
    # Its type in Python, where `type` does not say it. For a mapping with `options` it names their TypedDict.
    shape: str = ""

    @classmethod
    def from_argument_spec(cls, spec: Mapping[str, Any]) -> Option:
        """Build an Option from one option of a role's meta/argument_specs.yml, which has no bounds or
        formats.
        """
        option = partial(cls, empty=True, scalars=True, secret=bool(spec.get("no_log")))
        text, elements = spec.get("description", ""), spec.get("elements")
        keys = {
            key: cls.from_argument_spec(option) for key, option in (spec.get("options") or {}).items()
        } or None
        return option(
            text if isinstance(text, str) else " ".join(str(line) for line in text),
            spec.get("default"),
            type=str(spec.get("type", "str")),
            choices=tuple(spec.get("choices", ())),
            elements=option("", type=str(elements), options=keys) if elements else None,
            options=None if elements else keys,
            required=bool(spec.get("required", False)),
        )


def number(
    about: str, default: int | None = None, *, example: int = 0, minimum: int = 1, maximum: int | None = None
) -> Option:
    """Return the Option for a whole number within bounds; without an `example`, hints show the default."""
    shown = str(example or default)
    return Option(about, default, type="int", minimum=minimum, maximum=maximum, example=shown)


def list_of(description: str, element: Option) -> Option:
    """Return the Option for a list of `element` that may be empty; its example is a list of the element's
    example.
    """
    example = f"[{element.example}]" if element.example else ""
    return Option(description, type="list", elements=element, empty=True, example=example)


def read(name: str, value: Any, option: Option) -> tuple[Any, list[Fault]]:
    """Check a variable's value against its option and convert it. Returns (value, faults); an invalid value
    becomes None.
    """
    try:
        plain = convert(value, option)
        if option.type == "int" and any(map(NOT_DECIMAL.match, spellings(value, name.rpartition(".")[2]))):
            raise ValueError(f"must be a whole number without a leading zero: YAML reads `{value}`")
    except ValueError as error:
        return None, [refuse(name, value, option, error)]
    if option.type == "list" and option.elements:
        pairs = [read(f"{name}[{place}]", item, option.elements) for place, item in enumerate(plain)]
        items, faults = [item for item, _ in pairs], [fault for _, found in pairs for fault in found]
        # Later checks read the keys of each entry, so one that is no mapping makes the whole list invalid.
        return None if option.elements.type == "dict" and None in items else items, faults
    if option.type == "dict" and option.options is not None:
        return read_keys(name, plain, option.options)
    if (known := option.some_options) and (plain or not option.empty):
        found, faults = read_keys(name, {key: plain[key] for key in plain if key in known}, known)
        return plain | found, faults
    return plain, []


def read_keys(
    name: str, value: Mapping[str, Any], options: Mapping[str, Option]
) -> tuple[dict[str, Any], list[Fault]]:
    """Check and convert each key of a mapping by `options`, and return (mapping, faults). Unknown keys and
    missing required ones are faults; a key without a value counts as missing.
    """
    found: dict[str, Any] = {}
    label = f"{name} ({value['name']})" if isinstance(value.get("name"), str) else name
    faults = [
        unknown(f"key `{key}` of `{label}`", str(key), value[key], options)
        for key in value
        if key not in options
    ]
    for key, option in options.items():
        if value.get(key) is None:
            if option.required:
                hint = f"add `{key}: {option.example or '…'}` to {name}"
                faults.append(
                    Fault(f"`{label}` has no `{key}`: {option.description or KINDS[option.type]}", hint)
                )
            continue
        found[key], more = read(f"{name}.{key}", value[key], option)
        faults += more
    return found, faults


def convert(value: Any, option: Option) -> Any:
    """Convert a value to the option's type and check its bounds. Raises ValueError that says what
    it must be.
    """
    kind = KINDS.get(option.type)
    if value is None and option.type == "dict" and option.options is None:
        # All its entries are commented out.
        return {}
    if value is None:
        raise ValueError(NOTHING)
    if kind is None or value == option.default == "":
        plain = value
    elif option.type in ("str", "path"):
        plain = value if isinstance(value, str) else _scalar(value, option)
    elif option.type in ("list", "dict"):
        if option.as_pairs and is_pairs(value):
            value = dict(value)
        wanted = (list, tuple) if option.type == "list" else Mapping
        if not isinstance(value, wanted):
            raise ValueError(f"must be {kind}")
        plain = list(value) if option.type == "list" else dict(value)
    else:
        plain = _number_or_truth(value, option.type)
    if isinstance(plain, str) and "\0" in plain:
        raise ValueError("must have no NUL byte")
    # YAML's `>` ends its one line with a line break.
    if isinstance(plain, str) and "\n" in plain.removesuffix("\n") and not (option.lines or option.form):
        raise ValueError("must be one line")
    if option.choices and plain not in option.choices and (plain or not option.empty):
        raise ValueError("must be " + " or ".join(f"`{choice}`" for choice in option.choices))
    if not option.empty and option.type in ("str", "path", "list") and not plain:
        raise ValueError("must not be empty")
    low, high = option.minimum, option.maximum
    if (low is not None and plain < low) or (high is not None and plain > high):
        raise ValueError(
            f"must be from {low:g} to {high:g}" if high is not None else f"must be at least {low:g}"
        )
    if option.form and not (option.empty and plain in ("", None)) and not FORMS[option.form].accepts(plain):
        raise ValueError(f"must be {FORMS[option.form].description}")
    return plain


def is_pairs(value: object) -> bool:
    """Whether a value is a list of [key, value], which is how `rabbitmqctl` exports some mappings."""
    return isinstance(value, list) and all(
        isinstance(one, list) and len(one) == 2 and isinstance(one[0], str) for one in value
    )


def _scalar(value: Any, option: Option) -> str:
    if option.scalars and isinstance(value, int | float) and not isinstance(value, bool):
        return str(value)
    if isinstance(value, list | tuple | Mapping):
        raise ValueError(f"must be {KINDS[option.type]}")
    raise UnquotedError(f"must be {KINDS[option.type]}, in quotes")


def _number_or_truth(value: Any, kind: str) -> int | float | bool:
    text = str(value).strip().lower()
    if kind == "bool" and text in TRUE | FALSE:
        return text in TRUE
    if kind in ("int", "float") and not isinstance(value, bool) and isinstance(value, int | float | str):
        with suppress(ValueError):
            # No server or unit takes more than 64 bits, or `nan`.
            if abs(found := int(text) if kind == "int" else float(text)) < 2**63:
                return found
    raise ValueError(f"must be {KINDS[kind]}")


def refuse(name: str, value: Any, option: Option, reason: ValueError) -> Fault:
    """The fault of one wrong value; a secret's value is not shown."""
    key = name.rpartition(".")[2]
    given = written(value, key)
    shown = f"is `{given or shorten(value)}` and "
    if value in ("", [], None):
        shown = ""
    elif option.secret:
        shown = "has a value that is not shown and "
    about = f": {option.description}" if option.description else ""
    hint = f"correct `{name.split('[')[0].split('.')[0]}`"
    # An entry of a list has no key that could be written.
    is_entry = key.endswith("]")
    before, after = ("write `", "` in its place") if is_entry else (f"write `{key}: ", "`")
    if option.example:
        hint = f"{before}{option.example}{after} in {MODEL}"
    if isinstance(reason, UnquotedError):
        hint = f'{before}"{given if given and not option.secret else "…"}"{after}, in quotes'
    if value is None and not is_entry:
        # What stands in an inventory counts, also when it is nothing.
        hint = f"remove the line `{key}:` to use the default" + (
            f"; or write `{key}: {option.example}`" if option.example else ""
        )
    return Fault(f"`{name}` {shown}{reason}{about}", hint)


def shorten(value: Any, length: int = 60) -> str:
    """Format a value for a message: on one line, and cut to `length` characters."""
    text = str(value).replace("\n", "\\n")
    return text if len(text) <= length else text[: length - 1] + "…"


def unknown(thing: str, name: str, value: object, known: Mapping[str, Option]) -> Fault:
    """Return the fault for an unknown variable or key. It suggests one of the `known` names only if `name` is
    a slip for that, and the value fits it.
    """
    names = sorted(known)
    if near := slips.meant(name, names):
        with suppress(ValueError):
            # What a template gives is not known yet.
            if "{{" not in str(value):
                convert(value, known[near])
            return Fault(f"{thing} is not known: did you mean `{near}`", f"rename `{name}` to `{near}`")
    listed = ", ".join(names) if len(names) <= 20 else "see docs/reference/variables.md"
    return Fault(f"{thing} is not known", f"remove `{name}`; known: {listed}")
