"""`status` and `doctor` never call a cause unknown while they quote an error that `explain` knows."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.service import UNKNOWN

from rabbitry.commands.diagnosis import doctor, status
from rabbitry.doctor.collect import StackEvidence
from rabbitry.doctor.entries import entries
from rabbitry.doctor.quoted_errors import with_known_error
from tests.unit.shared.evidence.quick import JUDGE, quick
from tests.unit.shared.evidence.typed import overview_of, status_evidence

FULL = "ERR max number of clients reached"
NOT_JSON = "EncodeError: Object of type Receipt is not JSON serializable"
FAILING = Finding(
    "the task `a` failed in 8 of its last 8 runs", own=True, slug="celery/task_failing", command="x"
)
DOWN = Finding("stack-beat is crashing", service="stack-beat", slug="beat/down", command="x")
OVERDUE = Finding("the entry `a` is overdue: beat could not send it", slug="beat/entry_overdue", command="x")


def screens(fault):
    """What `status` and `doctor` say of a Redis that runs and answers with this error."""
    state = quick(backend={"fault": fault})
    evidence = status_evidence(state)
    (shown,) = status.faults_of(overview_of(JUDGE.stack, {evidence.host: state}, annotate=with_known_error))
    (found,) = doctor.examine(StackEvidence(JUDGE.stack, [evidence], [], {}), doctor.choose(()))
    return f"{shown.message} {shown.log} {shown.hint}", f"{found.evidence} {found.why} {found.command}"


def test_a_known_error_of_a_server_is_its_cause():
    for screen in screens(FULL):
        assert UNKNOWN not in screen and "./inv help redis/" in screen
        assert "if no task runs: ./inv restart redis-server" in screen


def test_an_unknown_error_stays_unknown():
    assert all(
        UNKNOWN in screen and "known error" not in screen for screen in screens("ERR the moon is full")
    )


def test_no_symptom_of_any_problem_is_called_unknown():
    silent = Finding("it is silent", slug="none", why=UNKNOWN, command=f"./inv logs   # {UNKNOWN}; restart")
    for slug, entry in entries().items():
        found = with_known_error(replace(silent, evidence=(entry.symptoms[0].replace("…", "x1"),)))
        assert (found.cause, found.why, found.command) == (slug, entry.why, f"./inv help {slug}   # restart")


@pytest.mark.parametrize(
    ("finding", "line", "slug"),
    [
        (FAILING, NOT_JSON, "celery/not_json"),
        (DOWN, "ModuleNotFoundError: No module named 'celery'", "python/celery_missing"),
        (FAILING, "ValueError: no such customer", ""),
        (OVERDUE, NOT_JSON, "celery/not_json"),
        # Beat has recorded it during an outage that is over.
        (OVERDUE, "OperationalError: [Errno 111] Connection refused", ""),
        (OVERDUE, "ConnectionError: Error 111 connecting to 127.0.0.1:6379. Connection refused.", ""),
        # It is only a guess, its own symptom, or from before a user's stop.
        (DOWN, "beat: EOFError: Ran out of input", ""),
        (replace(DOWN, slug="redis/file_owner"), "Can't open the log file: Permission denied", ""),
        (replace(DOWN, own=True), NOT_JSON, ""),
    ],
)
def test_another_finding_keeps_its_hint_and_names_the_error_once(finding, line, slug):
    finding = replace(finding, evidence=(line,))
    added = (f"a known error: {entries()[slug].why} (./inv help {slug})",) if slug else ()
    assert with_known_error(with_known_error(finding)) == replace(finding, evidence=(line, *added))


def test_a_cause_that_a_check_has_found_is_not_replaced():
    wrong, because = (
        "the management API refuses connections at 127.0.0.1:15672",
        "because the broker is drained",
    )
    found = Finding(wrong, (because,), slug="rabbitmq/node_down", why=UNKNOWN, cause="rabbitmq/drained")
    assert with_known_error(found) == found
