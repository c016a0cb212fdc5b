"""Problems of the application's import and of its settings."""

from __future__ import annotations

import re

from ...in_application.fact_types import AppFacts
from ...messages.phrases import NO_PYTHON
from ...records.ledger_entry import CLOSED
from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding, not_checked
from .service import SENTINEL

REFUSED = re.compile(
    r"Connection refused|timed out|Name or service not known|nodename nor servname|No address associated"
    r"|Temporary failure in name resolution|No route to host|Network is unreachable|\[SSL: (?!CERTIFICATE)"
)
NO_BACKEND = ("", "disabled", "disabled://")
MIXED = r"Cannot mix new (and old setting keys|setting names with old)"
# The end of the evidence on a setting that an environment variable overrides.
OVERRIDDEN = "CELERY_RESULT_BACKEND in the environment wins"


def wrong_app(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application cannot be imported with the account and the environment of its services."""
    error = evidence.app.error
    if not error and NO_PYTHON in evidence.app.fault:
        wrong = f"the application `{stack.app.module}` is not installed: {evidence.app.fault}"
        return Finding(wrong, command="./inv up")
    if error:
        return Finding(f"the application `{stack.app.module}` cannot be imported: {error}")
    reason = evidence.app.fault or evidence.app.unread
    # What is in the account's way has a finding, which says more.
    is_closed = any(one["kind"] == CLOSED for one in evidence.facts.drift)
    if "Permission denied" in reason and (
        is_closed or any(one["obstacles"] for one in evidence.access.values())
    ):
        return None
    command = "./inv doctor --save evidence.json"
    return not_checked(f"the application `{stack.app.module}`", reason, command) if reason else None


def new_python(stack: Stack, evidence: Evidence) -> Finding | None:
    """The Python that the application's virtualenv was built with is gone, or is another series now."""
    python = evidence.status.new_python.get(stack.app.name)
    if not python:
        return None
    wrong = f"the virtualenv of `{stack.app.module}` {python.mismatch}"
    if python.is_ours:
        return Finding(wrong, command="./inv up", by_hand=True)
    return Finding(wrong, command="./inv up   # after you have built `stack_app_venv` again", by_hand=True)


def shadow_module(stack: Stack, evidence: Evidence) -> Finding | None:
    """A file of the application has the name of a package that it needs, and is imported instead of it."""
    shadows = evidence.app.shadows
    return Finding(f"`{shadows[0]}` shadows the package of the same name") if shadows else None


def mixed_settings(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application uses old and new names of Celery's settings together."""
    error = evidence.app.error
    match = re.search(rf"{MIXED}.*", error)
    named = tuple(evidence.app.mixed)
    return (
        Finding(f"`{stack.app.module}` mixes old and new setting names: {match[0]}", named) if match else None
    )


def ignored_settings(stack: Stack, evidence: Evidence) -> Finding | None:
    """A setting has no effect, because Celery does not know its name or another setting overrides it."""
    app = evidence.app
    ignored = [
        setting
        for setting in app.ignored
        if not setting.endswith(OVERRIDDEN) or _is_backend_of_stack(stack, app)
    ]
    return Finding(ignored[0], tuple(ignored[1:])) if ignored else None


def _is_backend_of_stack(stack: Stack, app: AppFacts) -> bool:
    """Whether CELERY_RESULT_BACKEND is the stack's Redis. Any other URL was chosen in the inventory."""
    variable = app.variables.get("CELERY_RESULT_BACKEND")
    url = variable.url if variable else ""
    return url.startswith("sentinel:") or url.endswith(f"@{stack.endpoints.redis}/{stack.app.db}")


def backend_amqp(stack: Stack, evidence: Evidence) -> Finding | None:
    """The result backend is `amqp`, which Celery 5 does not have, or the broker's URL is a backend's."""
    app = evidence.app
    for what, url, schemes in (
        ("result backend", app.backend or "", ("amqp:", "amqps:")),
        ("broker", app.broker, ("rpc:",)),
    ):
        if url.startswith(schemes):
            return Finding(f"the {what} is `{url}`, which Celery does not support")
    return None


def url_special_characters(stack: Stack, evidence: Evidence) -> Finding | None:
    """A password in a URL has characters that must be percent-encoded there."""
    for name, variable in evidence.app.variables.items():
        if variable.unquoted:
            signs = " ".join(variable.unquoted)
            return Finding(f"the password in `{name}` has {signs}, which must be percent-encoded in a URL")
    return None


def result_disabled(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application has no result backend, and neither its settings nor the inventory chose that."""
    app = evidence.app
    ignored = app.conf.task_ignore_result or app.results_chosen
    if app.backend not in NO_BACKEND or ignored:
        return None
    return Finding(f"`{stack.app.module}` has no result backend")


def connection_refused(stack: Stack, evidence: Evidence) -> Finding | None:
    """No server answers at the URL of the application's broker or result backend."""
    app = evidence.app
    for what, url, error in (
        ("broker", app.broker, app.broker_error),
        ("result backend", app.backend, app.backend_error),
    ):
        # A sentinel that is down has a finding, and the URL is not at fault.
        if REFUSED.search(error) and not (str(url).startswith("sentinel://") and evidence.fails(SENTINEL)):
            return Finding(f"the {what} of `{stack.app.module}`, `{url}`, does not answer: {error}")
    return None
