"""The keys of what verbs print with `--json`, as each release had them, and which are missing.

`.venv/bin/python -m tests.support.released.json_keys COMMIT` asks that release on a test host and writes its
keys down.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from tests.support import repository
from tests.support.released.stack import STOPPED, Stack
from tests.support.service import HostService

# Asked while a worker is stopped: only then the lists of faults have entries, whose keys count too.
WITH_A_FAULT = ("describe", "topology --plan", "status", "doctor")
WITHOUT_A_FAULT = ("smoke",)
# Where the keys of an object are names (of hosts, applications, virtual hosts, services), by verb.
NAMES = {"status": ("releases", "releases.*", "broker.delayed", "flower")}


def keys(verb: str, answer: object) -> list[str]:
    """The paths of an answer's keys, sorted: `services[].pid`, `flower.*.healthy` where `*` is a name."""
    return sorted(set(_paths(answer, NAMES.get(verb, ()))))


def ask(stack: Stack, verb: str) -> Any:
    """The answer of a verb; the exit code says how the stack is, not whether there is one."""
    return json.loads(stack.inv(*verb.split(), "--json", check=False).out)


def missing(commit: str, verb: str, answer: object) -> list[str]:
    """A sentence for each key that a release gave and this answer lacks."""
    released = json.loads(_file(commit).read_text(encoding="utf-8"))[verb]
    lacking = sorted(set(released) - set(keys(verb, answer)))
    return [f"`./inv {verb} --json` lacks the key `{key}`, which the release {commit} has" for key in lacking]


def _file(commit: str) -> Path:
    return repository.ROOT / "tests/released" / commit / "json_keys.json"


def _paths(value: Any, names: Sequence[str], place: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        for key, inner in value.items():
            path = f"{place}.{'*' if place in names else key}".removeprefix(".")
            yield path
            yield from _paths(inner, names, path)
    elif isinstance(value, list):
        yield f"{place}[]"
        for inner in value:
            yield from _paths(inner, names, f"{place}[]")


def _record(commit: str) -> None:
    """Write the file from what the released code answers on a fresh test host."""
    with Stack.released("json-keys", commit) as stack:
        stack.fill()
        stack.let_tasks_wait()
        found = {verb: keys(verb, ask(stack, verb)) for verb in WITH_A_FAULT}
        HostService(stack.host, STOPPED).start()
        stack.inv("up")
        found |= {verb: keys(verb, ask(stack, verb)) for verb in WITHOUT_A_FAULT}
    _file(commit).write_text(json.dumps(found, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    _record(*sys.argv[1:])
