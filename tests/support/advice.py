"""Reads the output of a command: the hint of a refused run, and the problems that `doctor` names."""

from __future__ import annotations

import re

import yaml

HINT = re.compile(r"^(?P<indent> *)hint: .*(?:\n(?P=indent) +\S.*)*", re.M)


def hint(said: str) -> str:
    """Return the hint in the output of a run that failed; AssertionError when it gives none."""
    found = HINT.search(said)
    assert found, f"no hint in:\n{said}"
    return str(yaml.safe_load(found[0])["hint"])


def found_problems(said: str) -> set[str]:
    """The problems that this output of `doctor` names, such as `beat/down`."""
    return set(re.findall(r"^x (\S+/\S+)", said, re.M))
