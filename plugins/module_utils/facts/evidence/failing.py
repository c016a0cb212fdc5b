"""Tries what the failing services of a host need, as their accounts. For healthy ones nothing is tried."""

from __future__ import annotations

from functools import partial

from ...checks.evidence import Evidence
from ...explanation.report import Access, no_access
from ...records import ledger
from ...services import supervisor
from ...stack.model import BACKEND, BROKER
from ...waiting import in_time
from .question import Question

DEADLINE = 10.0
IN_CONTAINER = "whether the files in its container differ, and the permissions of its account there"


def collect(question: Question, seen: Evidence) -> dict[str, Access]:
    """{service: what its account cannot do}, for the services that fail by the evidence `seen` so far."""
    names = [name for name in seen.services if _is_failing(name, question, seen)]
    if not names or question.docker:
        return {name: no_access(IN_CONTAINER) for name in names}
    from ...services.failure import tried

    ledgers, entries = ledger.load_all(question.ledgers), supervisor.recorded(names, question.ledgers)
    trials = {
        name: partial(
            tried,
            *(supervisor.service_of_entry(entry), entry["supervisor"], seen.log(name), ledgers),
            is_running=seen.runs(name),
            since=seen.service(name).since if seen.runs(name) else 0,
        )
        for name, entry in entries.items()
    }
    late = no_access(f"the permissions of its account, since checking them took longer than {DEADLINE:g} s")
    return dict.fromkeys(trials, late) | in_time(trials, DEADLINE)


def _is_failing(name: str, question: Question, seen: Evidence) -> bool:
    """Whether a service is down, or runs and does not do its work."""
    if seen.fails(name) or seen.service(name).state == "unhealthy":
        return True
    if app := question.stack.app_of(name):
        own = seen.for_app(app, question.stack.apps)
        return any((own.app.error, own.app.broker_error, own.app.backend_error, own.flower_fault(name)))
    return bool({BROKER: seen.broker.fault, BACKEND: seen.redis.fault or seen.redis.cannot_save}.get(name))
