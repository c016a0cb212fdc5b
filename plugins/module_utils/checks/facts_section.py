"""The type of the section `facts`: what checks read of the result of facts/preflight/host_facts.py."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TypedDict

from ..facts.preflight.answer import Note
from ..host.ports import Listener
from ..records.ledger_entry import Difference


class RunMark(TypedDict, total=False):
    """A command that is changing a host or did not finish there, see `current_run.last`; empty if none."""

    verb: str
    user: str
    machine: str
    checkout: str
    since: float
    age: float
    at_work: bool
    whole: bool


class CallersShell(TypedDict):
    """The shell of the user who has typed the command on this host, if that shell does not find `tool`."""

    user: str
    shell: str
    tool: str
    lacking: str | None
    """The PATH of a new shell, which was started as `shell`; None if new shells find the tool."""


class FailedTool(TypedDict):
    """A `command` with the tool of a `service` that has failed with these `lines`."""

    service: str
    command: str
    lines: list[str]
    expired: str
    """The account to which the tool switches, if that has expired."""
    path: str
    """The PATH that the tool gets from /etc/environment, if that lacks the system's programs."""


class FactsSection(TypedDict, total=False):
    """The facts of a host. A stack in containers has only `drift` and `additions`."""

    listeners: Sequence[Listener]
    drift: Sequence[Difference]
    additions: Sequence[Note]
    by_hand: Sequence[Note]
    suspicions: Sequence[Note]
    run: RunMark | None
    env: str | None
    """It is "" until the first `up` has ended."""
    vendor: bool
    caller: CallersShell | None
    """The command adds it, for the machine on which it runs."""
    failed_tools: Sequence[FailedTool]
    """Only `doctor` adds it."""


# What stands for absent keys, see sections.py.
NO_RUN: RunMark = {
    "verb": "", "user": "", "machine": "", "checkout": "", "since": 0.0, "age": 0.0, "at_work": False,
    "whole": True,
}  # fmt: skip
NO_FACTS: FactsSection = {
    "listeners": (), "drift": (), "additions": (), "by_hand": (), "suspicions": (), "run": None, "env": None,
    "vendor": False, "caller": None, "failed_tools": (),
}  # fmt: skip
