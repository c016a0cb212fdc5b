"""Reads and extends the argument specifications of modules that stand beside this file."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

# Ansible's format: {name of an argument: {type, default, …}}.
Spec = dict[str, dict[str, Any]]


def defaults(spec: Spec) -> dict[str, Any]:
    """Return the default of each argument, as Ansible fills it in; None for one without a default."""
    return {name: argument.get("default") for name, argument in spec.items()}


def extended(spec: Spec, **further: Mapping[str, object]) -> Spec:
    """Return `spec` with what the documentation cannot say, such as a default that differs by system."""
    return spec | {name: {**spec[name], **keys} for name, keys in further.items()}
