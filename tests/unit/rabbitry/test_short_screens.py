"""Long texts are wrapped or shortened, and what is pasted or searched for stays whole."""

import io
import sys
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import masked
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.tracebacks import (
    essentials,
    with_first_cause,
)

from rabbitry import events, report, terminal_text
from rabbitry.commands.setup import smoke
from rabbitry.dev.processes import with_short_banner
from rabbitry.errors import Fault, StackError
from rabbitry.servers.check_result import CheckResult

BUILD = f"""\
error: Failed to build `python-ldap==3.4.4`
  cause: The build backend returned an error
         [stdout]
         gcc -Werror=format-security -c errors.c
         [stderr]
         dist.py:765: SetuptoolsDeprecationWarning: License classifiers are deprecated.
         p.c:1:10: fatal error: lber.h: No such file or directory
         error: Command '{["-I/usr/include"] * 50}' returned non-zero exit status 1.
""".splitlines()
IMPORT = """\
Traceback (most recent call last):
  File "/venv/lib/python3.13/site-packages/celery/app/utils.py", line 383, in find_app
    sym = symbol_by_name(app, imp=imp)
  File "/srv/shop/tasks.py", line 2, in <module>
    RATE = 1 / 0
           ~~^~~
ZeroDivisionError: division by zero
""".splitlines()


@pytest.fixture
def screen(capsys, monkeypatch):
    """A function that returns what was printed on a terminal of 30 columns."""
    monkeypatch.setattr(type(sys.stdout), "isatty", lambda _: True, raising=False)
    monkeypatch.setenv("NO_COLOR", "1")
    monkeypatch.setenv("COLUMNS", "30")
    return lambda: "".join(capsys.readouterr()).splitlines()


def test_a_line_breaks_between_words_and_in_no_name_or_command():
    line = "the queue has grown, so look at `the daily report` by ./inv schedule --run daily --no-wait"
    assert terminal_text.wrapped(line, 26) == [
        "the queue has grown, so",
        "  look at",
        "  `the daily report` by",
        "  ./inv schedule --run daily --no-wait",
    ]
    assert terminal_text.wrapped("  in /etc/rabbitry and more", 20) == ["  in /etc/rabbitry", "    and more"]


def test_colours_take_no_room():
    line = terminal_text.coloured("error:", "red") + " a b"
    assert terminal_text.wrapped(f"{line} c", 10) == [line, "  c"]


def test_an_error_is_wrapped_and_the_commands_of_its_hint_are_not(screen):
    commands = "ssh -N -L 5672:127.0.0.1:5672 deploy@web1", "sudo systemctl restart stack-worker-default"
    hint = f"{commands[0]}   # keep this open while you work there\n{commands[1]}"
    report.failure(StackError("the current source differs from stack-worker-default's", hint))
    assert screen() == [
        *("error: the current source", "  differs from", "  stack-worker-default's", ""),
        *(
            f"hint: {commands[0]}",
            "      # >>> keep this open",
            "      # >>> while you work",
            "      # >>> there",
        ),
        commands[1],
    ]


def test_an_answer_is_wrapped_and_a_table_or_a_foreign_text_is_not(screen):
    text = "one two three four five six seven"
    report.line(text)
    report.table([(text, "a")])
    report.foreign(text)
    assert screen() == ["one two three four five six", "  seven", f"{text}  a", text]


def test_a_wrapped_question_ends_with_its_blank(screen, monkeypatch):
    monkeypatch.setattr(sys, "stdin", io.StringIO("y\n"))
    assert report.ask("Take the project `shop` out of it? [y/N] ") == "y"
    assert screen() == ["Take the project `shop` out of", "  it? [y/N] "]


def test_a_command_stays_whole_and_has_its_remark_below(screen):
    report.foreign(report.sentence_or_command("celery -A tasks beat -l INFO   # for tasks.py", 8))
    assert screen() == ["celery -A tasks beat -l INFO", "  # >>> for tasks.py"]


def test_in_a_pipe_each_sentence_stays_one_line(capsys):
    text = " ".join(["word"] * 50)
    report.warnings([Fault(text), Fault(text, text)])
    assert capsys.readouterr().err.count(text) == 3


def test_smoke_prints_each_group_once_and_aligns_the_times(screen, monkeypatch):
    monkeypatch.setenv("COLUMNS", "40")
    earlier = []
    for group, title, seconds in (
        ("Broker", "No alarm", 0.01),
        ("Broker", "A", 12),
        ("Beat", "word " * 7 + "end", 1),
    ):
        smoke._tell(CheckResult(name="", title=title, group=group, passed=True, seconds=seconds), earlier)
    assert screen() == [
        "Broker",
        "  + No alarm                      0.01 s",
        "  + A                            12.00 s",
        "Beat",
        "  + word word word word word",
        "    word word end                 1.00 s",
    ]


def test_a_failed_build_shows_its_error_and_names_the_log():
    assert events.beside_log(Fault("failed", "hint", tuple(BUILD)), Path("up.log")).log == (
        "p.c:1:10: fatal error: lber.h: No such file or directory",
        "all 8 lines are in up.log",
    )


def test_a_failed_import_shows_the_applications_own_frames():
    assert essentials(with_first_cause(IMPORT, 20)) == [IMPORT[at] for at in (0, 3, 4, 6)]
    assert essentials(IMPORT[:3]) == IMPORT[:3]


def test_only_the_lists_of_celerys_banner_are_shortened():
    tasks = [f"  . task_{number}" for number in range(300)]
    shown = [*with_short_banner(iter(["[tasks]", *tasks, "", *tasks]))]
    assert shown == ["[tasks]", *tasks[:3], "and 297 more: ./inv call", "", *tasks]


def test_a_password_that_is_a_folders_name_is_masked_except_in_that_folders_path(tmp_path):
    (tmp_path / "saleor/current/saleor").mkdir(parents=True)
    frame = f'File "{tmp_path}/saleor/current/saleor/settings.py"'
    assert masked(frame, ["saleor"]) == frame
    for text in (
        "postgres://me:saleor@db",
        "GET /bot/saleor/",
        f"https://host{tmp_path}/saleor",
        "is saleor",
    ):
        assert "saleor" not in masked(text, ["saleor"])
