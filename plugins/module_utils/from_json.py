"""Makes dataclasses of parsed JSON, naming the key that does not fit, and such JSON of dataclasses."""

from __future__ import annotations

import dataclasses
import functools
import types
import typing
from collections.abc import Mapping
from typing import Any

# The metadata of a field whose key is left out while it has its default.
ONLY_IF_SET = {"only_if_set": True}


@functools.cache
def _fields(kind: type) -> dict[str, Any]:
    hints = typing.get_type_hints(kind)
    return {field.name: hints[field.name] for field in dataclasses.fields(kind)}


def build(kind: Any, data: object, where: str) -> object:
    """Convert `data` to the type `kind`: a dataclass, scalar, tuple or mapping, or an optional one of these.

    `where` is the path of the data in the document, for errors.
    """
    if isinstance(kind, types.UnionType):
        inner = next(choice for choice in kind.__args__ if choice is not types.NoneType)
        return None if data is None else build(inner, data, where)
    origin = typing.get_origin(kind)
    if origin is tuple and isinstance(data, list):
        item = typing.get_args(kind)[0]
        return tuple(build(item, value, f"{where}[{index}]") for index, value in enumerate(data))
    if origin is Mapping and isinstance(data, dict):
        value_kind = typing.get_args(kind)[1]
        return {key: build(value_kind, value, f"{where}.{key}") for key, value in data.items()}
    if dataclasses.is_dataclass(kind) and isinstance(data, dict):
        fields = _fields(typing.cast(type, kind))
        optional = {
            field.name
            for field in dataclasses.fields(kind)
            if (field.default, field.default_factory) != (dataclasses.MISSING, dataclasses.MISSING)
        }
        if wrong := (data.keys() ^ fields.keys()) - (optional - data.keys()):
            key = min(wrong)
            raise ValueError(f"{'unknown' if key in data else 'missing'} key `{where}.{key}`")
        return typing.cast(Any, kind)(
            **{key: build(fields[key], value, f"{where}.{key}") for key, value in data.items()}
        )
    if origin is None and isinstance(kind, type) and kind in (type(data), object):
        return data
    raise ValueError(f"`{where}` is {type(data).__name__} {data!r}, not {getattr(kind, '__name__', kind)}")


def as_data(value: object) -> Any:
    """Convert dataclasses, and the tuples and mappings in them, to the data from which `build` makes them."""
    if dataclasses.is_dataclass(value):
        values = ((field, getattr(value, field.name)) for field in dataclasses.fields(value))
        return {
            field.name: as_data(inner)
            for field, inner in values
            if field.metadata != ONLY_IF_SET or inner != field.default
        }
    if isinstance(value, Mapping):
        return {key: as_data(inner) for key, inner in value.items()}
    return [*map(as_data, value)] if isinstance(value, tuple | list) else value
