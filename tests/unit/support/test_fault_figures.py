"""What a ledger of tasks comes to, and the page that shows it."""

from __future__ import annotations

import json
from collections import defaultdict
from dataclasses import replace
from xml.etree import ElementTree

import pytest

from tests.faults.figures import ONCE, Fault, Ledger, figures, rate
from tests.faults.page import page
from tests.faults.plot import plot

PLAIN = "ledger.tasks.plain"
FAULT = Fault("kill -9 of the <queue's> leader", 100.0, 103.0, 107.0, 120.0)


def line(event: str, at: float, name: str, task: str = PLAIN) -> str:
    return json.dumps({"event": event, "at": at, "id": name, "task": task})


def steady(silent: tuple[float, float] = (0, 0)) -> Ledger:
    """Ten tasks a second from 90 to 120, each ended 0.05 s after it was confirmed, none while `silent`."""
    ledger = Ledger()
    for number in range(300):
        at = 90 + number / 10
        if not silent[0] <= at < silent[1]:
            ledger.read([line("sent", at, f"{number}"), line("confirmed", at, f"{number}")])
            ledger.read([line("started", at, f"{number}"), line("finished", at + 0.05, f"{number}")])
    return ledger


def test_a_steady_stream_has_no_gap_and_needs_no_recovery() -> None:
    found = figures(steady(), FAULT)
    assert (found.confirmed, found.lost, found.repeated, found.recovery) == (200, 0, 0, 0.0)
    assert found.gap == pytest.approx(0.1)


def test_silence_is_a_gap_and_recovery_ends_with_it() -> None:
    found = figures(steady(silent=(101, 105)), FAULT)
    assert found.gap == pytest.approx(4.1)
    assert found.confirm_gap == pytest.approx(4.1)
    assert found.recovery == pytest.approx(4.1)


def test_silence_to_the_end_counts() -> None:
    assert figures(steady(silent=(101, 200)), FAULT).gap == pytest.approx(19.05)


def test_a_confirmed_task_that_never_ends_is_lost_and_one_that_only_was_sent_is_not() -> None:
    ledger = steady()
    ledger.read([line("sent", 110, "a"), line("sent", 110, "b"), line("confirmed", 110, "b")])
    ledger.read([line("started", 110, "b")])
    assert ledger.lost() == ["b"]
    assert figures(ledger, FAULT).lost == 1


def ended_twice() -> Ledger:
    ledger = Ledger()
    for event in ("sent", "confirmed", "started", "finished", "started", "finished"):
        ledger.read([line(event, 101, "a", ONCE)])
    return ledger


def test_what_ends_twice_is_repeated() -> None:
    assert ended_twice().repeated() == ["a"]
    assert steady().repeated() == []


@pytest.mark.parametrize(("effects", "wrong"), [(0, ["a"]), (1, []), (2, ["a"])])
def test_a_task_has_its_effect_once_however_often_it_ended(effects: int, wrong: list[str]) -> None:
    ledger = ended_twice()
    ledger.effects["a"] += effects
    assert ledger.wrong_in_effect() == wrong


def test_an_effect_is_not_missing_before_its_task_has_ended() -> None:
    ledger = Ledger()
    ledger.read([line(event, 101, "a", ONCE) for event in ("sent", "confirmed", "started")])
    assert ledger.wrong_in_effect() == []


def test_two_active_beats_are_told_from_one_that_was_held_up() -> None:
    ledger = Ledger()
    for at, host in ((1.0, "a"), (9.0, "a"), (9.1, "a"), (20.0, "b")):
        ledger.read([json.dumps({"event": "tick", "at": at, "id": "x", "task": "tick", "host": host})])
    assert ledger.double_ticks() == []
    ledger.read([json.dumps({"event": "tick", "at": 20.3, "id": "x", "task": "tick", "host": "a"})])
    assert ledger.double_ticks() == [20.3]


def test_a_torn_line_counts_for_nothing() -> None:
    ledger = Ledger()
    ledger.read([line("finished", 1, "a"), '{"event": "fini'])
    assert list(ledger.finished) == ["a"]


def test_a_rate_counts_what_falls_into_its_seconds() -> None:
    assert rate([0.1, 0.2, 1.5, 9.0], 0, 3) == [2.0, 1.0, 0.0]


def drawn(ledger: Ledger, fault: Fault) -> dict[str, list[dict[str, str]]]:
    """Return what a plot consists of, by class."""
    found = defaultdict(list)
    for one in ElementTree.fromstring(plot(ledger, fault)):
        found[one.get("class", "")].append({**one.attrib, "text": one.text or ""})
    return found


def test_a_plot_has_a_bar_a_second_and_marks_what_happened_when() -> None:
    found = drawn(steady(silent=(101, 105)), FAULT)
    second = 920 / 30
    assert len(found["done"]) == 30
    assert len(found["sent"][0]["points"].split()) == 30
    assert float(found["span"][0]["width"]) == pytest.approx(3 * second, abs=0.1)
    assert float(found["fault"][0]["x1"]) == pytest.approx(40 + 10 * second, abs=0.1)
    assert float(found["healed"][0]["x1"]) == pytest.approx(40 + 17 * second, abs=0.1)
    assert float(found["gap"][0]["width"]) == pytest.approx(4.1 * second, abs=0.1)
    assert "4.1 s" in [one["text"] for one in found["of-fault"]]


def test_the_page_says_what_was_lost_and_what_did_not_heal() -> None:
    ledger = steady()
    ledger.read([line("sent", 110, "b"), line("confirmed", 110, "b")])
    text = page(ledger, [replace(FAULT, healed=None, problem="replicas: 1 < 2")], "Debian 13, three hosts")
    assert "kill -9 of the &lt;queue&#x27;s&gt; leader" in text
    assert '<div class="bad">1<span>lost</span></div>' in text
    assert '<p class="bad">replicas: 1 &lt; 2</p>' in text
    assert "whole again" not in text
    assert "Debian 13, three hosts" in text


def test_a_page_without_a_fault_is_one() -> None:
    assert "0<span>tasks confirmed</span>" in page(Ledger(), [], "nothing ran")
