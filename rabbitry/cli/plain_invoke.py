"""Hands `invoke COMMAND` in a checkout over to `./inv COMMAND`, which installs the needed packages.

Whichever Python has Invoke runs this file, so it needs only Python 3.9 and the standard library.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from pathlib import Path

from rabbitry import spelling

# Invoke's options that say where tasks.py is. It has been found, and `./inv` does not know them.
SEARCH_OPTIONS = ("-r", "--search-root", "-c", "--collection")


def hand_over() -> None:
    """Replace this process by `./inv` if it is Invoke's own program; otherwise do nothing."""
    if "invoke.main" in sys.modules:
        script = Path(__file__).resolve().parents[2] / "inv"
        os.environ[spelling.VARIABLE] = spelling.of(sys.argv[0])
        os.execv("/bin/sh", ["sh", str(script), *for_inv(sys.argv[1:])])


def for_inv(typed: Sequence[str]) -> list[str]:
    """The words of a command line of `invoke`, as `./inv` takes them."""
    words, options = list(typed), []
    while words and words[0].startswith("-") and words[0] != "--":
        word = words.pop(0)
        if word in SEARCH_OPTIONS:
            del words[:1]
        elif word.partition("=")[0] not in SEARCH_OPTIONS and word[:2] not in SEARCH_OPTIONS:
            options.append(word)
    # A shell that asks for completions passes the whole command line, with the program's name.
    if "--complete" in options and words[:1] == ["--"]:
        words[1:2] = ["./inv"]
    return options + words
