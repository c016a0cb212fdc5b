"""What the stack changes is printed when it is new: as sentences, and on request as a table."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import changes as planned

from rabbitry.stack import changes
from rabbitry.stack.model import Change
from tests.unit.shared.stack.stack_document import stack

LATE = Change("task_acks_late", False, True, "a task may run twice", "stack_acknowledge")
KEPT = [Change(f"setting_{number}", None, number, "as before", "stack_app_defaults") for number in range(9)]


def having(*rows):
    return replace(stack(), apps=(replace(stack().app, module="shop", changes=rows),))


@pytest.fixture
def printed(tmp_path, capsys):
    def show_new(*rows, **options):
        changes.show_new(SimpleNamespace(stack=tmp_path / "stack.json"), having(*rows), **options)
        return capsys.readouterr().out.splitlines()[1:]

    return show_new


def test_only_a_new_change_that_alters_how_tasks_run_gets_a_sentence(printed):
    assert printed(LATE, *KEPT) == [
        "What the stack changes for the tasks of `shop` (all settings: ./inv describe):",
        "  A task that is interrupted runs again, so it may run twice (stack_acknowledge).",
    ]
    assert printed(LATE, *KEPT) == []
    further = Change("include", [], ["probe"], "", "")
    assert printed(LATE, further) == ["The stack changes 1 setting of `shop` from now on: ./inv describe"]


def test_the_workers_values_of_one_setting_share_a_sentence(printed):
    limits = [Change("task_time_limit", None, seconds, "", "stack_workers") for seconds in (30, 600)]
    (sentence,) = printed(*limits)[1:]
    assert sentence.endswith("is killed after 30 s or 10 min (stack_workers).")


@pytest.mark.parametrize(("own", "sentences"), [(None, 0), ("redis://", 1)])
def test_the_stacks_broker_is_news_only_if_the_code_names_one(printed, own, sentences):
    assert len(printed(Change("broker_url", own, "amqp://", "", ""))[1:]) == sentences


def test_each_sentence_is_about_a_change_that_exists():
    source = Path(planned.__file__).read_text()
    known = {
        *planned.REASONS,
        *planned.OPTIONS.values(),
        *re.findall(r'(?:Change\(\s*|name == )"(.+?)"', source),
    }
    assert changes.EFFECTS.keys() <= known


def test_verbose_and_describe_print_every_row(printed, capsys):
    table = printed(LATE, *KEPT, verbose=True)
    assert " ".join(table[2].split()) == "task_acks_late False True a task may run twice (stack_acknowledge)"
    changes.show(having(LATE, *KEPT).app)
    assert capsys.readouterr().out.splitlines()[1:] == table and table[-1].startswith("setting_8")


def test_it_fits_120_columns_with_whole_values_and_times_in_words(capsys):
    long = Change("a" * 60, "b" * 60, ["c"] * 60, "because " * 10, "stack_tls")
    changes.show(having(long, Change("consumer_timeout", 1800, 31622400, "", "")).app)
    lines = capsys.readouterr().out.splitlines()
    text = "\n".join(lines)
    assert max(map(len, lines)) <= 120
    assert all(part in text for part in ("a" * 60, "b" * 60, "c, c and 58 more", "30 min", "366 d"))
