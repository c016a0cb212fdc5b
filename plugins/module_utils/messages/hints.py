"""Makes hints ready to paste: with the environment's options, and each remark on a line of its own.

Code, hosts and JSON documents keep a hint as `command   # remark`.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, TypedDict

# Commands that work on no stack, and so take no environment.
WITHOUT_STACK = ("bench", "explain", "init", "lint", "molecule", "new", "render", "test")
# One of our commands in a text: its name, then its words up to where a shell or a sentence ends it.
COMMAND = re.compile(r"\./inv (?P<name>[a-z][a-z-]*)(?=(?P<words>(?:(?!\./inv | -- )[^\n`&|;#])*))")
CHOOSES_ENVIRONMENT = re.compile(r" (?:--env|-e|--inventory|-i)[ =]")
# A remark, as it is kept or as it is printed; or a quotation, which has none. An apostrophe begins none.
REMARK = re.compile(r"""(?<!\w)'[^']*'|"(?:\\.|[^"\\])*"|`[^`]*`|\\.|\s+# (?:>>> )?(?P<remark>.*)""")
# A Mac's zsh knows no comments, and would run a remark's backticks. `>>>` makes it refuse the whole line.
MARK = "# >>>"


class Note(TypedDict):
    """A sentence for the user, and the command that helps."""

    message: str
    hint: str


class ProcessNote(Note, total=False):
    """A message with a hint for the user; `pid` is set when it is about one process."""

    pid: int


def printed(hint: str, indent: int = 0) -> str:
    """A hint for people: each remark stands below its command, and runs nothing if it is pasted too."""
    return _with_remarks(hint, f"\n{'':{indent}}{MARK} {{}}")


def as_kept(hint: str) -> str:
    """A `printed` hint with each remark behind its command again."""
    return _with_remarks(hint, "   # {}")


def without_remarks(hint: str) -> str:
    """Only the commands of a hint."""
    return _with_remarks(hint, "")


def _with_remarks(hint: str, form: str) -> str:
    return REMARK.sub(lambda found: form.format(found["remark"]) if found["remark"] else found[0], hint)


def for_ansible(failure: Mapping[str, Any]) -> dict[str, Any]:
    """A task's failed result with its hints `printed`, since a plain ansible-playbook shows it as it is."""
    faults = {"faults": [*map(for_ansible, failure["faults"])]} if "faults" in failure else {}
    return {**failure, "hint": printed(failure.get("hint") or ""), **faults}


def with_environment_option(text: str, option: str, on: str = "") -> str:
    """Add `option`, such as ` --env shop`, to each `./inv` command in `text` that names no environment.

    With `on`, a command that does not say where the stack runs gets `--on` too.
    """

    def complete(command: re.Match[str]) -> str:
        if command["name"] in WITHOUT_STACK:
            return command[0]
        environment = "" if CHOOSES_ENVIRONMENT.search(command["words"]) else option
        return command[0] + environment + (f" --on {on}" if on and " --on" not in command["words"] else "")

    return COMMAND.sub(complete, text)
