"""The types of values for which a setting's declaration has no keys; `shape` names them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Required, TypedDict

# A text that is split into words, or the words, of which YAML may have read some as numbers.
Command = str | list[object]
# The user's own variables, as YAML has read them.
Environment = Mapping[str, object]
# An object of RabbitMQ, such as a queue or a user, with the keys that its definitions have.
Definition = dict[str, Any]


class Directory(TypedDict, total=False):
    """The long form of an entry of `stack_app_directories`: a directory with its mode."""

    path: Required[str]
    mode: str
