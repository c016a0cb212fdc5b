"""Makes dataclasses of parsed JSON, naming the key that does not fit, and such JSON of dataclasses."""

from __future__ import annotations

import dataclasses
import functools
import types
import typing
from collections.abc import Mapping, Sequence
from typing import Any, TypeVar

# The metadata of a field whose key is left out while it has its default.
ONLY_IF_SET = {"only_if_set": True}
Kind = TypeVar("Kind")


@functools.cache
def _fields(kind: type) -> dict[str, tuple[str, Any]]:
    """{key: (name, type)} of the fields; a name such as `from_` stands for a keyword of Python."""
    hints = typing.get_type_hints(kind)
    return {one.name.removesuffix("_"): (one.name, hints[one.name]) for one in dataclasses.fields(kind)}


def build(kind: Any, data: object, where: str, *, is_strict: bool = True) -> object:
    """Convert `data` to the type `kind`: a dataclass, scalar, sequence or mapping, which may be optional.

    `where` is the path of the data in the document, for errors. See `read` for a build that is not strict.
    """
    if type(data) is kind or kind is object:
        return data
    convert = functools.partial(build, is_strict=is_strict)
    if isinstance(kind, types.UnionType):
        inner = next(choice for choice in kind.__args__ if choice is not types.NoneType)
        return None if data is None else convert(inner, data, where)
    origin, parts = typing.get_origin(kind), typing.get_args(kind)
    if origin in (tuple, list, Sequence) and isinstance(data, list):
        items = [convert(parts[0], value, f"{where}[{index}]") for index, value in enumerate(data)]
        return tuple(items) if origin is tuple else items
    if origin in (Mapping, dict) and isinstance(data, dict):
        return {key: convert(parts[1], value, f"{where}.{key}") for key, value in data.items()}
    if dataclasses.is_dataclass(kind) and isinstance(data, dict):
        fields = _fields(typing.cast(type, kind))
        if not is_strict:
            data = {key: one for key, one in data.items() if key in fields and _is_known(fields[key][1], one)}
        required = {
            field.name.removesuffix("_")
            for field in dataclasses.fields(kind)
            if field.default is field.default_factory is dataclasses.MISSING
        }
        if wrong := (data.keys() - fields.keys()) | (required - data.keys()):
            key = min(wrong)
            raise ValueError(f"{'unknown' if key in data else 'missing'} key `{where}.{key}`")
        return typing.cast(Any, kind)(
            **{fields[key][0]: convert(fields[key][1], one, f"{where}.{key}") for key, one in data.items()}
        )
    if not (is_strict or dataclasses.is_dataclass(kind)):
        return data
    raise ValueError(f"`{where}` is {type(data).__name__} {data!r}, not {getattr(kind, '__name__', kind)}")


def read(kind: type[Kind], data: object) -> Kind:
    """Build `kind` from what a server or another release has reported. Keys that a dataclass lacks are left
    out, and so is a null or a word that stands for an unknown value. The types of scalars are not checked.
    """
    return typing.cast(Kind, build(kind, data, kind.__name__, is_strict=False))


def _is_known(kind: Any, value: object) -> bool:
    if value is None:
        return isinstance(kind, types.UnionType)
    return not (isinstance(value, str) and kind in (int, float, bool))


def as_data(value: object) -> Any:
    """Convert dataclasses, and the tuples and mappings in them, to the data from which `build` makes them."""
    if dataclasses.is_dataclass(value):
        values = ((field, getattr(value, field.name)) for field in dataclasses.fields(value))
        return {
            field.name.removesuffix("_"): as_data(inner)
            for field, inner in values
            if field.metadata != ONLY_IF_SET or inner != field.default
        }
    if isinstance(value, Mapping):
        return {key: as_data(inner) for key, inner in value.items()}
    return [*map(as_data, value)] if isinstance(value, tuple | list) else value
