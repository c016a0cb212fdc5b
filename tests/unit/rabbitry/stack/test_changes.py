"""The table of what the stack changes is printed when it is new, and is short."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

from rabbitry.stack import changes
from rabbitry.stack.model import Change
from tests.unit.stack_document import stack

LATE = Change("task_acks_late", False, True, "a task may run twice", "stack_acknowledge")
KEPT = [Change(f"setting_{number}", None, number, "as before", "stack_app_defaults") for number in range(9)]


def having(*rows):
    return replace(stack(), apps=(replace(stack().app, changes=rows),))


def test_up_prints_it_when_it_is_new_or_different(tmp_path, capsys):
    environment, printed = SimpleNamespace(stack=tmp_path / "stack.json"), []
    for rows in ([LATE], [LATE], [LATE, KEPT[0]]):
        changes.show_new(environment, having(*rows))
        printed.append(capsys.readouterr().out)
    row = " ".join(printed[0].splitlines()[-1].split())
    assert row == "task_acks_late False True a task may run twice (stack_acknowledge)"
    assert printed[1] == "" and "setting_0" in printed[2] and LATE.setting not in printed[2]


def test_only_describe_prints_every_row_of_one_reason(tmp_path, capsys):
    changes.show_new(SimpleNamespace(stack=tmp_path / "stack.json"), having(LATE, *KEPT))
    short = capsys.readouterr().out
    changes.show(having(LATE, *KEPT).app)
    assert (
        short.endswith("setting_8: ./inv describe\n")
        and "\nsetting_8" not in short
        and short.count("as before") == 3
    )
    assert "\nsetting_8" in capsys.readouterr().out


def test_it_fits_120_columns_with_whole_values_and_times_in_words(capsys):
    long = Change("a" * 60, "b" * 60, ["c"] * 60, "because " * 10, "stack_tls")
    changes.show(having(long, Change("consumer_timeout", 1800, 31622400, "", "")).app)
    lines = capsys.readouterr().out.splitlines()
    text = "\n".join(lines)
    assert max(map(len, lines)) <= 120
    assert all(part in text for part in ("a" * 60, "b" * 60, "c, c and 58 more", "30 min", "366 d"))
