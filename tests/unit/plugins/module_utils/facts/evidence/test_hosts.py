"""A host that is gone, and hosts with different releases: one watcher alerts, and a firewall is no death."""

from __future__ import annotations

import json
from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.limits import NEVER
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import judge_of
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import hosts
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import heartbeats

from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.quick import NOW, look
from tests.unit.shared.evidence.typed import host_evidence
from tests.unit.shared.stack.stack_document import SECRETS, document

PLAN = document() | {"watch_port": 9672}
WATCHER = {"name": "stack-watch", "description": ""}
PLAN["hosts"][0]["services"].append(WATCHER)
PLAN["hosts"] += [
    {
        **PLAN["hosts"][0],
        "name": name,
        "node": f"{name}.example.org",
        "services": [{**WATCHER, "name": "stack-beat"}, WATCHER],
    }
    for name in ("w1", "w2")
]
JUDGE = judge_of(Stack.from_data(PLAN))
NEW, OLD = ({"releases": {"app": "a1"}, "time": 1000 - age} for age in (10, 41))


def heard(notes, monkeypatch):
    """What the watcher of `w1` reads of these notes in Redis, whose clock shows 1000."""
    answers = {"TIME": {"1000": "0"}, "HGETALL": {name: json.dumps(note) for name, note in notes.items()}}
    session = SimpleNamespace(call=lambda *_: None, pairs=lambda command, *_: answers[command])
    monkeypatch.setattr(heartbeats.redis, "master", lambda _: nullcontext(session))
    return heartbeats.exchange(Question(JUDGE.stack, SECRETS, "w1"), {})


def test_only_a_new_and_whole_note_of_a_host_of_the_stack_counts(monkeypatch):
    assert heard({"localhost": NEW, "w1": [], "w2": OLD, "removed": NEW}, monkeypatch) == {
        "localhost": {"app": "a1"}
    }


@pytest.mark.parametrize(
    ("notes", "answering", "gone"),
    [
        pytest.param({"localhost": NEW, "w2": NEW}, (), [], id="firewalls"),
        pytest.param({"localhost": NEW, "w2": OLD}, ("w2",), [], id="only its watcher has stopped"),
        pytest.param({"localhost": NEW, "w2": OLD}, (), ["w2"], id="a worker's host"),
        pytest.param(None, ("localhost",), [], id="only Redis has stopped"),
        pytest.param(None, (), ["localhost"], id="the servers' host"),
    ],
)
def test_a_host_is_gone_without_a_note_and_without_an_answer(notes, answering, gone, monkeypatch):
    def connect(peers):
        return [
            {**one, "error": "", "closed": {"1": "no answer"}}
            for one in peers
            if one["name"] not in answering
        ]

    monkeypatch.setattr(hosts.peers, "unreachable_peers", connect)
    notes = notes and heard(notes, monkeypatch)
    assert list(hosts.gone_hosts(Question(JUDGE.stack, SECRETS, "w1"), notes)) == gone


def test_the_first_host_that_is_left_alerts():
    def patience(host, gone, silent_for=0):
        (found,) = JUDGE.findings(
            [host_evidence(host, NOW, {"servers": {"gone": {gone: "no answer"}, "silent_for": silent_for}})]
        )
        assert found.wrong.startswith(f"the host {gone} is gone, with ")
        return found.patience

    assert [patience(host, "localhost") for host in ("w1", "w2")] == [90, NEVER]
    assert [patience(host, "w1") for host in ("localhost", "w2")] == [90, NEVER]
    assert patience("localhost", "w1", silent_for=40) == 50, "the time without a note counts"


def test_different_releases_are_one_finding_of_all_hosts_evidence():
    def found(*releases):
        every = [
            replace(look(in_use={host: {"app": release * 16}}).evidence, host=host)
            for host, release in zip(("localhost", "w1", "w2"), releases, strict=True)
        ]
        return [one.wrong for one in JUDGE.findings(every)]

    assert found("a", "a", "a") == []
    assert found("a", "b", "a") == [
        "the hosts run different releases of `sample`: aaaaaaaa on localhost, w2; bbbbbbbb on w1"
    ]
