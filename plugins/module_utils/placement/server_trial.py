"""Lets a server test its new configuration while it still runs, and names the entry that it refuses."""

from __future__ import annotations

import os
import pwd
import re
import subprocess
from collections.abc import Sequence
from typing import Any, TypedDict

from ..host import programs
from ..messages.masking import MASK, WORDS
from ..messages.phrases import some_names

SECONDS = 120
LINES = 10
REDIS_PREFIX = re.compile(r"^\d+:\w .{24} # ")
# Redis quotes the whole line.
QUOTED_SECRET = re.compile(rf"('\S*(?:{WORDS}) ).*'")


class Trial(TypedDict):
    """The option `trial` of the module `services`, whose documentation describes it."""

    service: str
    command: list[str]
    reads: list[str]
    refusal: str
    settings: dict[str, list[str]]


def refusal(trial: Trial, user: str) -> list[str]:
    """The lines with which the server refuses its files, when the trial runs as `user`. A trial that fails in
    another way says nothing about the files, and gives [].
    """
    try:
        account = pwd.getpwnam(user)
        options: dict[str, Any] = {"cwd": "/", "env": {**programs.environment(), "HOME": account.pw_dir}}
        if os.geteuid() == 0:
            groups = os.getgrouplist(user, account.pw_gid)
            options |= {"user": account.pw_uid, "group": account.pw_gid, "extra_groups": groups}
        output = programs.run(trial["command"], SECONDS, stderr=subprocess.STDOUT, **options).stdout
    except (KeyError, OSError, subprocess.TimeoutExpired):
        return []
    found = re.search(rf"(?m)^.*(?:{trial['refusal']})[\s\S]*", output)
    lines = (
        (REDIS_PREFIX.sub("", line) for line in found[0].splitlines() if line not in ("", "ok"))
        if found
        else ()
    )
    return [QUOTED_SECRET.sub(rf"\1{MASK}'", line) for line in lines][:LINES]


def correction(variable: str, changed: Sequence[str], error: Sequence[str]) -> str:
    """The hint to correct those `changed` entries of a variable that an `error` names, or else all."""
    words = {*re.findall(r"[\w.-]*\w", "\n".join(error))}
    names = [key for key in changed if key in words] or changed
    return f"correct {some_names(names)} in `{variable}` in your group_vars" if names else ""
