"""The page has everything in itself: findings, tasks, charts, tables; texts of others are no markup."""

from __future__ import annotations

import re
from html.parser import HTMLParser
from xml.etree import ElementTree

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import Outcomes

from rabbitry.commands.diagnosis.status import faults_of
from rabbitry.status.charts import Axis, Chart, Point, top_of
from rabbitry.status.history import History, Sent
from rabbitry.status.markup import table
from rabbitry.status.page import Page
from rabbitry.table import Row, Table
from tests.unit.shared.evidence.overviews import overview
from tests.unit.shared.evidence.quick import BEAT, NOW, with_queue
from tests.unit.shared.evidence.task_record import BROKEN, RELEASE, TASK, USUAL, entry, minutes, work

NASTY = '<script>alert("&")</script>'


class Reader(HTMLParser):
    """Notes tags and texts, and fails for a tag that is not closed where it should be."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.open: list[str] = []
        self.tags: list[tuple[str, dict[str, str | None]]] = []
        self.text = ""
        self.feed(page)
        assert self.open == []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.append((tag, dict(attrs)))
        if tag not in ("meta", "br"):
            self.open.append(tag)

    def handle_endtag(self, tag: str) -> None:
        assert self.open.pop() == tag

    def handle_data(self, data: str) -> None:
        self.text += data


def page(tasks, history=None, message="refused", entries=(), **parts) -> str:
    shown = overview(work=work(tasks, entries, message=message), **parts)
    return str(
        Page(shown, faults_of(shown), NOW + 30, History({"app": Outcomes(minutes(tasks))}, **history or {}))
    )


def test_it_says_what_is_wrong_and_marks_its_rows() -> None:
    text = page({TASK: BROKEN, "other": USUAL}, services={BEAT: {"state": "stopped"}})
    said = Reader(text).text
    for sentence in (
        "local 2 findings",
        "failed in 80 of its last 100 runs",
        "./inv fix beat/down",
        "OSError",
    ):
        assert sentence in said
    wrong = [Reader(one).text for one in re.findall(r'<tr class="wrong">.*?</tr>', text)]
    assert len(wrong) == 3 and all(one.startswith((TASK, f"localhost{BEAT}")) for one in wrong)
    healthy = page({TASK: [(50, 0)]})
    assert "local nothing wrong" in Reader(healthy).text and 'class="wrong"' not in healthy


def test_texts_of_others_are_no_markup() -> None:
    history = {
        "alerts": [Sent(NOW, "localhost", "new", f"`{NASTY}`")],
        "queues": {f"app/{NASTY}": [(int(NOW), 3, 0)]},
    }
    read = Reader(page({NASTY: BROKEN}, history, NASTY, [entry(NASTY)], answer=with_queue(NASTY, ready=3)))
    assert "script" not in {tag for tag, _ in read.tags}
    assert read.text.count(NASTY) >= 8


def test_texts_of_others_have_no_control_characters() -> None:
    text = "a\x1b[2Jb\x07c\x1b]0;title\x07d\x9b1me\x00f\u202eg"
    history = {
        "alerts": [Sent(NOW, "localhost", "new", f"`{text}`")],
        "queues": {f"app/{text}": [(int(NOW), 3, 0)]},
    }
    written = page({text: BROKEN}, history, text, [entry(text)], answer=with_queue(text, ready=3))
    assert written.replace("\n", "").isprintable()
    assert written.count("abcdefg") >= 8


def test_it_needs_nothing_else_and_links_to_flower() -> None:
    text = page({TASK: BROKEN})
    assert not re.search(r"src=|url\(|@import|<link", text)
    assert "prefers-color-scheme: dark" in text and 'name="viewport"' in text
    links = [one["href"] for tag, one in Reader(text).tags if tag == "a"]
    assert links == [f"http://127.0.0.1:5555/{path}" for path in ("", "tasks?state=FAILURE", "task/id-1")]


def test_deployments_are_marks_on_an_axis_that_fits_the_data() -> None:
    chart = ElementTree.fromstring(re.findall(r"<svg.*?</svg>", page({TASK: BROKEN}))[0])
    bars = [float(one.get("x", "").rstrip("%")) for one in chart.iter("rect")]
    assert min(bars) < 1 and max(bars) > 96
    marks = {one.findtext("text"): one.get("class") for one in chart.iter("g") if one.get("class")}
    assert marks == {RELEASE[:8]: "mark", "bbbbbbbb": "mark taken-back"}


@pytest.mark.parametrize(
    ("value", "top"), [(2, 2), (3, 4), (51, 60), (214, 300), (1000, 1000), (0.031, 0.04)]
)
def test_the_axis_of_values_ends_at_a_round_number(value, top) -> None:
    assert top_of(value) == pytest.approx(top)


def test_a_time_without_samples_is_left_open() -> None:
    points = [Point(start, 60, (5,)) for start in (0, 60, 180, 900, 960)]
    assert Chart("", points, ("queue",), Axis.of(points, 1000)).area().count('class="area') == 2


def test_a_new_stack_says_what_it_lacks() -> None:
    read = Reader(page({}))
    assert "No task has finished in the last hour." in read.text and "stack_watch: true" in read.text
    assert "svg" not in {tag for tag, _ in read.tags}


def test_only_a_cell_with_a_long_word_may_break_within_it() -> None:
    shown = Table("", ("entry", "outcome"), [Row(("shop.tasks.send_reminders", "succeeded 3 min ago"))])
    assert [attributes.get("class") for name, attributes in Reader(table(shown)).tags if name == "td"] == [
        "long",
        None,
    ]
