"""What the terminal shows: errors with hints, phases, tables, without colours when nobody looks."""

from __future__ import annotations

import io
import json
from dataclasses import replace
from pathlib import Path
from typing import TextIO, cast

import pytest

from rabbitry import report, terminal_text
from rabbitry.cli.command import warnings_before_failure
from rabbitry.commands.setup import addresses
from rabbitry.errors import Fault, StackError
from rabbitry.events import Play, Result, Task
from rabbitry.report import Phase, Progress
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import odd_document

Capture = pytest.CaptureFixture[str]


def result(status: str = "ok", **more: object) -> Result:
    facts: dict[str, object] = {"msg": "", "hint": "", "log": (), "faults": ()} | more
    return Result(host="web1", task="Place files", status=status, seconds=0.2, **facts)  # type: ignore[arg-type]


def test_an_error_is_message_empty_line_hint(capsys: Capture) -> None:
    report.failure(StackError("port 5672 of web1 is held by nginx (pid 7)", "systemctl stop nginx"))
    assert capsys.readouterr().err == (
        "error: port 5672 of web1 is held by nginx (pid 7)\n\nhint: systemctl stop nginx\n"
    )


def test_the_log_of_what_failed_stands_before_the_hint(capsys: Capture) -> None:
    report.failure(StackError("stack-beat does not start on web1", "./inv logs stack-beat", ["one", "two"]))
    assert capsys.readouterr().err == (
        "error: stack-beat does not start on web1\n\n  one\n  two\n\nhint: ./inv logs stack-beat\n"
    )


def test_all_faults_are_shown_at_once(capsys: Capture) -> None:
    report.failure(StackError.of([Fault("a is wrong", "cure a"), Fault("b is wrong")]))
    assert capsys.readouterr().err == "error: a is wrong\n\nhint: cure a\n\nerror: b is wrong\n\n2 faults\n"


def test_only_what_has_a_hint_is_a_warning(capsys: Capture) -> None:
    report.warnings([Fault("`A` has no effect", "rename it"), Fault("b"), Fault("c\nhint: d")])
    blocks = ["\nwarning: `A` has no effect", "hint: rename it", "note: b", "warning: c", "hint: d\n"]
    assert capsys.readouterr().err == "\n\n".join(blocks)


def test_phases_are_lines_with_times(capsys: Capture) -> None:
    with report.progress() as progress:
        for event in (
            Play("Broker"),
            Task("Install"),
            result(),
            result("changed"),
            Play("Nobody"),
        ):
            progress.hear(event)
        with pytest.raises(StackError), progress.step("Test tasks"):
            raise StackError("no")
    assert capsys.readouterr().err.splitlines() == [
        "+ Broker                      0.0 s  1 changed",
        "x Test tasks                  0.0 s  failed",
    ]


@pytest.mark.parametrize("error", [KeyboardInterrupt(), StackError("interrupted", exit_code=130)])
def test_an_interrupted_phase_says_so_and_the_clean_up_after_it_does_not(capsys, error):
    with pytest.raises(type(error)), report.progress() as progress:
        for event in (Play("Packages"), result(), Play("Application"), result()):
            progress.hear(event)
        try:
            raise error
        finally:
            with progress.step("Roll back"):
                pass
    said = [(line[0], line.split()[-1]) for line in capsys.readouterr().err.splitlines()]
    assert said == [("=", "unchanged"), ("?", "interrupted"), ("=", "unchanged")]


def test_a_failed_result_is_shown_as_it_comes(capsys: Capture) -> None:
    with report.progress() as progress:
        for event in (Play("Broker"), Task("Install"), result("failed")):
            progress.hear(event)
    assert "failed        0.2 s  web1: Place files" in capsys.readouterr().err


def test_a_phase_lasts_until_the_next_begins(capsys: Capture) -> None:
    times = iter([10.0, 12.5, 12.5])
    progress = Progress(clock=lambda: next(times))
    for event in (Play("One"), result(), result("skipped"), Play("Two")):
        progress.hear(event)
    assert capsys.readouterr().err == "= One                         2.5 s  unchanged\n"


def test_a_turn_names_its_hosts(capsys: Capture) -> None:
    progress = Progress()
    for event in (Play("Workers", in_turn=True), result(), result(), Play("Workers", in_turn=True)):
        progress.hear(event)
    for host in ("web2", "web3", "web4"):
        progress.hear(replace(result(), host=host))
    progress.end()
    lines = capsys.readouterr().err.splitlines()
    assert [line[2:27].strip() for line in lines] == ["Workers: web1", "Workers: web2 and 2 more"]


@pytest.mark.parametrize(
    ("verbose", "status", "is_printed"),
    [(False, "changed", False), (True, "ok", True), (False, "failed", True)],
)
def test_an_inner_step_is_printed_on_request_or_if_it_fails(
    capsys: Capture, verbose, status, is_printed
) -> None:
    progress = Progress(verbose)
    for event in (Play("Lock the hosts", is_inner=True), result(status), Play("Next")):
        progress.hear(event)
    assert ("Lock the hosts" in capsys.readouterr().err) is is_printed


def test_plays_of_one_name_are_one_line_with_the_outcome_of_the_last(capsys: Capture) -> None:
    progress = Progress(clock=lambda: 0.0)
    for event in (Play("Start"), result(), Play("Start", outcome="ready"), result(), Play("Next")):
        progress.hear(event)
    assert capsys.readouterr().err == "= Start                       0.0 s  ready\n"


def test_an_untouched_phase_says_so() -> None:
    assert str(Phase("Broker", 0.0, 1.25)) == "= Broker                      1.2 s  unchanged"


def test_tables_are_aligned(capsys: Capture) -> None:
    report.table([("a", "bb"), ("ccc", "d")], ("x", "y"))
    assert capsys.readouterr().out == "x    y\na    bb\nccc  d\n"


def test_colours_need_a_terminal_that_wants_them(monkeypatch: pytest.MonkeyPatch) -> None:
    class Terminal:
        def isatty(self) -> bool:
            return True

    stream = cast(TextIO, Terminal())
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.delenv("NO_COLOR", raising=False)
    assert terminal_text.printable(report.paint("x", "red", stream)) == "\033[31mx\033[0m"
    monkeypatch.setenv("NO_COLOR", "1")
    assert report.paint("x", "red", stream) == "x"


def test_without_a_terminal_nobody_consents() -> None:
    assert report.confirm("Remove all?") is False


def test_the_summary_tells_where_and_how_to_see_passwords(capsys: Capture, tmp_path: Path) -> None:
    environment = Environment("staging", tmp_path / "inventory" / "staging.yml", tmp_path).select()
    addresses.show(environment, Stack.from_data(odd_document()), tmp_path / "site.log", verbose=True)
    out = capsys.readouterr().out
    assert "AMQP        amqp://127.0.0.1:5672/a%2Fb%20c  app     ./inv secrets --env staging app" in out
    assert "management  http://[::1]:15672/" in out
    assert "./inv smoke --env staging" in out and str(tmp_path / "site.log") in out


@pytest.mark.parametrize(
    ("encoding", "printed"),
    [("ascii", '?? 20?? "?"'), ("latin-1", 'é? 20\u00a0? "?"'), ("utf-8", 'é… 20\u00a0→ "漢"')],
)
def test_characters_that_the_terminal_lacks_are_replaced(
    monkeypatch: pytest.MonkeyPatch, encoding: str, printed: str
) -> None:
    streams = [io.TextIOWrapper(io.BytesIO(), encoding=encoding) for _ in range(2)]
    monkeypatch.setattr("sys.stdout", streams[0])
    monkeypatch.setattr("sys.stderr", streams[1])
    report.spare_terminal()
    report.line('é… 20\u00a0→ "漢"')
    report.note('é… 20\u00a0→ "漢"')
    for stream in streams:
        assert stream.buffer.getvalue().decode(encoding).replace("\u00a0", " ") == f"{printed}\n".replace(
            "\u00a0", " "
        )


@pytest.mark.parametrize(
    "sequence",
    [
        "\x1b[31m",
        "\x1b[2J",
        "\x9b1A",
        "\x1b]0;title\x07",
        "\x1b]52;c;aGk=\x1b\\",
        "\x1bc",
        "\x07",
        "\x08",
        "\x00",
    ],
)
def test_no_escape_sequence_of_a_task_reaches_the_terminal(
    sequence: str, capsys: pytest.CaptureFixture[str]
) -> None:
    text = f"shop.{sequence}größe"
    report.line(text)
    report.foreign(text)
    report.table([(text,)])
    report.failure(StackError(text, log=[text]))
    said = capsys.readouterr()
    assert (said.out, said.err) == ("shop.größe\n" * 3, "error: shop.größe\n\n  shop.größe\n")


def test_a_cell_stays_in_its_row_and_column() -> None:
    rows = [("a\r\n\x1b[1mb\tc", "1"), ("d", "2")]
    assert report.aligned(rows) == ["a b c  1", "d      2"]


def test_each_command_that_is_printed_is_for_the_selected_environment(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    Environment("prod", tmp_path / "inventory/prod.yml", tmp_path).select()
    report.line("run `./inv up`")
    report.table([("./inv up", "|"), ("x", "|")])
    report.warnings([Fault("it is late", "./inv up")])
    said = capsys.readouterr()
    assert said.out == "run `./inv up --env prod`\n./inv up --env prod  |\nx                    |\n"
    assert said.err.endswith("hint: ./inv up --env prod\n")


def test_what_users_wrote_keeps_its_commands(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    Environment("prod", tmp_path / "inventory/prod.yml", tmp_path).select()
    report.foreign("./inv up")
    assert capsys.readouterr().out == "./inv up\n"
    report.document(found=[{"hint": "./inv up", "args": ["./inv up"]}])
    (found,) = json.loads(capsys.readouterr().out)["found"]
    assert found == {"hint": "./inv up --env prod", "args": ["./inv up"]}


def test_a_command_that_fails_prints_each_warning_of_its_runs_once(capsys) -> None:
    shown, kept = Fault("a port is open", "close it"), Fault("the release stays", "git pull")
    with pytest.raises(StackError), warnings_before_failure():
        report.Progress().hear(Result("web1", "Check", "ok", 0, "", "", (), (), (shown, kept)))
        report.warnings([shown])
        raise StackError("no worker starts")
    printed = capsys.readouterr().err
    assert [printed.count(one.message) for one in (shown, kept)] == [1, 1]
