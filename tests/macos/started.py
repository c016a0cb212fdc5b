"""Reads which programs were started on the stand-in for a Mac, and says which calls a Mac would refuse."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from itertools import islice

from tests.macos import programs
from tests.support.hosts import Host

RECORDS = "/var/tmp/started"
# Those that start programs for Linux and are not Rabbitry: a test's own commands, which Docker or `timeout`
# starts, the stand-ins, and Erlang.
OTHERS = re.compile(r"|timeout|brew|launchctl|sysctl|erl_child_setup")


def refused(host: Host) -> list[str]:
    """One line for each kind of call since the last look that a Mac would refuse, or would wait for."""
    read_and_remove = 'cat "$@" && rm "$@"'
    records = host.run(["find", RECORDS, "-type", "f", "-exec", "sh", "-c", read_and_remove, "sh", "{}", "+"])
    return faults(records.out)


def faults(records: str) -> list[str]:
    found: dict[tuple[str, str], list[str]] = {}
    for starter, words in _calls(records):
        if words[0].startswith("socket."):
            found.setdefault((starter, "a Mac can take long to look up its own name"), words)
        elif not OTHERS.fullmatch(starter) and (why := programs.refusal(words)):
            found.setdefault((starter, why), words)
    return [
        f"started: {why}; {starter} ran {shlex.join(words)[:200]}" for (starter, why), words in found.items()
    ]


def _calls(records: str) -> Iterator[tuple[str, list[str]]]:
    fields = iter(records.split("\0")[:-1])
    for starter in fields:
        yield starter, list(islice(fields, int(next(fields))))
