"""Letters never move, and those that delete or replace are not in the help and ask first at a terminal."""

from __future__ import annotations

import io
import sys
from types import SimpleNamespace

import pytest

from rabbitry import tasks
from rabbitry.cli.command import Command, CommandLine, Commands
from rabbitry.stack.environment import Environment

LINES = [(one.name, one.option_lines) for one in vars(tasks).values() if isinstance(one, Command)]
RISKY = [
    (verb, name, line["risky"]) for verb, lines in LINES for name, line in lines.items() if line["risky"]
]


def run(*words: str) -> None:
    CommandLine(namespace=Commands.from_module(tasks), binary_names=["./inv"]).run(
        ["./inv", *words], exit=False
    )


class Keyboard(io.StringIO):
    def isatty(self) -> bool:
        return True


@pytest.fixture
def up(monkeypatch: pytest.MonkeyPatch):
    """Types `./inv up WORDS` and an answer (None: no terminal); returns `new_passwords`, if `up` ran."""

    def typed(*words: str, answer: str | None) -> list[bool]:
        ran = []

        def function(environment: Environment, check=False, verbose=False, new_passwords=False) -> None:
            """Up.

            --check, -c: only tell
            --verbose, -v: say more
            --new-passwords, risky -n: replace all generated passwords
            """
            ran.append(new_passwords)

        monkeypatch.setattr("rabbitry.commands.setup.up.up", function)
        monkeypatch.setattr(sys, "argv", ["./inv", "up", *words])
        monkeypatch.setattr(sys, "stdin", io.StringIO() if answer is None else Keyboard(answer))
        try:
            run("up", *words)
        except SystemExit as ended:
            assert ended.code == 1 and not ran
        return ran

    return typed


@pytest.mark.parametrize("word", ["-n", "-vn"])
def test_a_risky_letter_asks_first(up, word: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert up(word, answer="\n") == []
    assert "`-n` means `--new-passwords`: replace all generated passwords." in capsys.readouterr().err
    assert up(word, answer="y\n") == [True]


def test_no_letter_has_stopped_being_risky() -> None:
    assert len(RISKY) == 16


def test_a_script_is_not_asked(up) -> None:
    assert up("-n", answer=None) == [True]


@pytest.mark.parametrize("words", [["--new-passwords"], ["-v", "--new-passwords"], ["-n", "--check"]])
def test_the_whole_word_and_a_check_are_not_asked_about(up, words: list[str]) -> None:
    assert up(*words, answer="n\n") == [True]


@pytest.mark.parametrize(("verb", "option", "letter"), RISKY)
def test_help_and_completion_leave_risky_letters_out(
    verb: str, option: str, letter: str, capsys: pytest.CaptureFixture[str]
) -> None:
    name = verb.replace("_", "-")
    for words in ([name, "--help"], ["--complete", "--", "./inv", name, "-"]):
        run(*words)
        shown = capsys.readouterr().out.replace(",", " ").replace("=", " ").split()
        assert f"--{option}" in shown and "-e" in shown and f"-{letter}" not in shown


def test_a_new_option_takes_no_letter_and_moves_none(monkeypatch: pytest.MonkeyPatch) -> None:
    def logs(fresh: bool = False, follow: bool = False) -> None:
        """Logs.

        --fresh: new in this release
        --follow, -f: go on
        """

    monkeypatch.setitem(sys.modules, "rabbitry.commands.logs", SimpleNamespace(logs=logs))
    names = [argument.names for argument in Command("logs", "Logs.").get_arguments()]
    assert names == [("fresh",), ("follow", "f")]
