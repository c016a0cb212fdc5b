"""Problems of tasks: those that workers do not know, refuse or lose."""

from __future__ import annotations

import re

from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding
from .celery import workers


def root_pickle(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application accepts pickled messages, which can run any code, and does not send them itself."""
    conf = evidence.app.conf
    accepted = () if conf.task_serializer == "pickle" else conf.accept_content or ()
    risky = [
        content_type
        for content_type in accepted
        if content_type in ("pickle", "application/x-python-serialize")
    ]
    return Finding(f"`{stack.app.module}` accepts messages serialized with {risky[0]}") if risky else None


UNREGISTERED = re.compile(r"Received unregistered task of type '?(?P<task>[^'\s]+)")
LOST = r"Worker exited prematurely|exited with 'signal 9 \(SIGKILL\)'"
TOO_LONG = r"Hard time limit \("
TOO_SLOW = r"Timed out waiting for UP message"
UNREADABLE = r"Refusing to deserialize (disabled|untrusted) content"


def unregistered_task(stack: Stack, evidence: Evidence) -> Finding | None:
    """A running worker received a task that it does not know."""
    known = set(evidence.app.tasks)
    for worker in workers(stack, evidence):
        match = UNREGISTERED.search(evidence.last_line(worker.service, UNREGISTERED.pattern))
        if evidence.runs(worker.service) and match:
            task = match["task"]
            why = "runs older code than the release" if task in known else f"has no task `{task}`"
            return Finding(f"`{worker.service}` discarded a message: it {why}", (match.string,))
    return None


def slow_child(stack: Stack, evidence: Evidence) -> Finding | None:
    """A running worker killed a new child process, because that needed too long to start."""
    for worker in workers(stack, evidence):
        log_line = evidence.last_line(worker.service, TOO_SLOW)
        if log_line and evidence.runs(worker.service):
            return Finding(
                f"`{worker.service}` kills child processes that need longer than "
                "`worker_proc_alive_timeout` to start",
                (log_line,),
            )
    return None


def worker_lost(stack: Stack, evidence: Evidence) -> Finding | None:
    """A child process of a running worker was killed while it ran a task."""
    for worker in workers(stack, evidence):
        log_line = evidence.last_line(worker.service, LOST)
        # Celery itself kills a child process at a hard time limit, and one that starts too slowly.
        by_celery = evidence.last_line(worker.service, f"{TOO_LONG}|{TOO_SLOW}")
        if log_line and evidence.runs(worker.service) and not by_celery:
            child = evidence.last_line(worker.service, r"Process '.*' pid:\d+ exited with")
            return Finding(f"a child process of `{worker.service}` was killed", (child or log_line,))
    return None


def serializer(stack: Stack, evidence: Evidence) -> Finding | None:
    """A running worker refused a message because of its serializer."""
    for worker in workers(stack, evidence):
        log_line = evidence.last_line(worker.service, UNREADABLE)
        if log_line and evidence.runs(worker.service):
            return Finding(
                f"`{worker.service}` discarded a message whose serializer it does not accept", (log_line,)
            )
    return None
