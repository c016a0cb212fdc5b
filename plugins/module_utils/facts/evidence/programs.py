"""Collects only what the checks of programs read, for the end of a command that has started them."""

from __future__ import annotations

from dataclasses import replace

from ...checks.evidence import HostDocument
from ..sections.services import Pulse
from ..sections.status import Status
from . import attempts, logs, status
from .collect import collect
from .question import Question


def take(question: Question) -> HostDocument:
    """Collect the states, pages and logs of this host's programs."""
    names = {program.service for app in question.stack.apps for program in app.programs}
    here = replace(question.here, services=tuple(one for one in question.here.services if one.name in names))
    own = replace(question, stack=replace(question.stack, hosts=(here,)), pages={})
    pages = attempts.collect(own, status.services(own.services), sends=False, with_assets=True)
    # The states and logs come after the requests, which may take seconds, and may make a program end.
    return collect(
        own,
        {
            "servers": lambda _: Status(attempts=pages),
            "pulse": lambda _: Pulse(status.services(own.services)),
            "logs": logs.collect,
        },
    )
