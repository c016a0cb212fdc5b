"""Makes evidence of hand-written sections, and refuses keys that the collectors' types do not have."""

from __future__ import annotations

import functools
import types
import typing
from collections.abc import Iterator, Mapping
from dataclasses import is_dataclass, replace

from ansible_collections.rabbitry.stack.plugins.module_utils import from_json
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import FIELDS, Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.status import Status

from rabbitry.status.health import Overview

# Keys of the probe that no check reads.
UNTYPED = (".facts.seal", ".facts.listeners[].service", ".facts.by_hand[].pid")


@functools.cache
def key_types(kind):
    return {name.removesuffix("_"): hint for name, hint in typing.get_type_hints(kind).items()}


def unknown_keys(kind, value, path: str = "") -> Iterator[str]:
    """The paths of the keys in `value`, at any depth, that the type `kind` does not declare."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if origin in (types.UnionType, typing.Union):
        yield from unknown_keys(arguments[0], value, path)
    elif (typing.is_typeddict(kind) or is_dataclass(kind)) and isinstance(value, Mapping):
        for key in (key for key in value if f"{path}.{key}" not in UNTYPED):
            if key in key_types(kind):
                yield from unknown_keys(key_types(kind)[key], value[key], f"{path}.{key}")
            else:
                yield f"{path}.{key}"
    elif arguments and isinstance(value, (Mapping, list, tuple)):
        for part in value.values() if isinstance(value, Mapping) else value:
            yield from unknown_keys(arguments[-1], part, f"{path}[]")


def with_known_keys(kind, value):
    """The same `value`; AssertionError if it has a key that no collector writes."""
    unknown = sorted(set(unknown_keys(kind, value)))
    assert not unknown, f"{kind.__name__} has no {', '.join(unknown)}"
    return value


def built(kind, data):
    """The dataclass `kind` of hand-written JSON, as a command builds it of a host's answer."""
    return from_json.read(kind, with_known_keys(kind, data))


def status_evidence(status) -> Evidence:
    """The quick evidence of a host, of its status as JSON."""
    return Evidence.from_status(built(Status, status))


def overview_of(stack, states, **more) -> Overview:
    """The overview of a stack, of each host's status as JSON."""
    return Overview(stack, built(dict[str, Status], states), **more)


def with_sections(evidence: Evidence, **sections) -> Evidence:
    """The evidence with these further sections, as JSON."""
    more = host_evidence(evidence.host, evidence.time, sections)
    names = (FIELDS.get(name, name) for name in sections)
    return replace(evidence, **{name: getattr(more, name) for name in names})


def host_evidence(host: str, time: float, sections=None, faults=None) -> Evidence:
    """The evidence of a host, of sections as the collectors return them."""
    sections = sections or {}
    with_known_keys(Evidence, {FIELDS.get(name, name): section for name, section in sections.items()})
    return Evidence.of(sections, host=host, time=time, faults=faults or {})


def app_evidence(host: str, time: float, sections=None) -> Evidence:
    """The evidence for the application `app`, of sections that leave out its name above its parts."""
    sections = dict(sections or {})
    if "app" in sections:
        sections["app"] = {"app": sections["app"]}
    for name, key in (("rabbitmq", "login"), ("system", "flower"), ("servers", "ticks")):
        if key in (sections.get(name) or {}):
            sections[name] = {**sections[name], key: {"app": sections[name][key]}}
    return replace(host_evidence(host, time, sections), app_name="app")
