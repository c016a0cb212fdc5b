"""Recognises the command line of a beat. Beat imports this file as `rabbitry_beat_command`."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import pairwise
from pathlib import Path


def is_beat(words: Sequence[str], module: str) -> bool:
    """Whether a command line starts beat for the application `module`, alone or inside a worker (-B)."""
    if application(words) != module:
        return False
    embedded = any(re.fullmatch(r"--beat|-[DE]*B[DE]*", word) for word in words)
    return subcommand(words) == "beat" or (subcommand(words) == "worker" and embedded)


def subcommand(words: Sequence[str]) -> str:
    """The first word after `celery` and its global options, or "": a queue or a module may be named beat."""
    with_value = ("-A", "--app", "-b", "--broker", "--result-backend", "--loader", "--config", "--workdir")
    start = next((at for at, word in enumerate(words[:3]) if Path(word).name == "celery"), len(words))
    for before, word in pairwise(words[start:]):
        if not word.startswith("-") and before not in with_value:
            return word
    return ""


def application(words: Sequence[str]) -> str:
    """The value of -A or --app on a command line, or ""."""
    for number, word in enumerate(words):
        if word in ("-A", "--app"):
            return words[number + 1] if number + 1 < len(words) else ""
        if word.startswith("--app="):
            return word.removeprefix("--app=")
        if word.startswith("-A"):
            return word.removeprefix("-A")
    return ""
