"""A name is suggested only for a slip of typing, and never a command that deletes or stops."""

from __future__ import annotations

import os
import random
import re
import string

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.slips import is_slip

from rabbitry import tasks
from rabbitry.cli import reading, unknown_word, wrong_turns
from rabbitry.cli.command import CommandLine, Commands
from rabbitry.cli.nearest_option import SAME_PURPOSE, corrected
from rabbitry.errors import StackError, UnknownEnvironment
from rabbitry.stack.traits import Invocation, declared
from tests.support.repository import text

COMMANDS = Commands.from_module(tasks)
HARMFUL = r"\./inv (down|destroy|reset|rebuild|restart|reboot|restore|maintenance|nodes|fix|topology)\b"
DELETES = r"--(delete-data|drop|empty|forget|overwrite|remove|replace|revoke|terminate)\b"


@pytest.fixture(autouse=True)
def with_prod(monkeypatch):
    monkeypatch.setattr(unknown_word, "known_names", lambda: ["local", "prod"])


def refusal(*words: str) -> StackError | None:
    """The error for a command line that is only parsed, and not run."""
    line = CommandLine(namespace=COMMANDS)
    line.create_config()
    try:
        line.parse_core(["./inv", "--write-pyc", *words])
        line.parse_collection()
        line.parse_tasks()
    except StackError as error:
        return error
    return None


@pytest.mark.parametrize(
    ("typed", "said", "hint"),
    [
        ("status redis", "it is for all services", "./inv logs redis   # shows the log of that one"),
        ("status prod", "an environment needs `--env`", "./inv status --env prod"),
        ("down prod", "an environment needs `--env`", "./inv help down"),
        ("up now", "`up` does not take the word `now`", "./inv help up"),
        ("setup", "no command `setup`", "./inv up"),
        ("stauts", "no command `stauts`", "./inv status"),
        ("destory", "no command `destory`", "./inv help destroy"),
        ("redis", "no command `redis`", "./inv --help"),
    ],
)
def test_a_word_gets_a_harmless_hint(typed: str, said: str, hint: str) -> None:
    error = refusal(*typed.split())
    assert said in error.message and error.hint == hint


@pytest.mark.parametrize(("name", "hint"), [("destroy", "status"), ("tasks", "status"), ("logs", "logs")])
def test_only_a_harmless_command_is_repeated_for_a_guessed_environment(name: str, hint: str) -> None:
    unknown = UnknownEnvironment("no environment `prod2`", "./inv status --env prod")
    unknown.meant, options = "prod", {"empty": "mail"} if name == "tasks" else {}
    with (
        pytest.raises(StackError) as refused,
        wrong_turns.explained(Invocation(name, declared(name), options)),
    ):
        raise unknown
    assert refused.value.hint == f"./inv {hint} --env prod"


def test_a_search_without_a_hit_says_so(monkeypatch) -> None:
    monkeypatch.setattr(reading.search, "find", lambda _: [])
    with pytest.raises(StackError, match="no page of the manual has it"):
        reading.print_page(["help", "sentry"], COMMANDS.task_names)


def with_slip(word: str, draw: random.Random) -> str:
    at, letter = draw.randrange(len(word) - 1), draw.choice(string.ascii_lowercase)
    rest = draw.choice([word[at + 1 :], letter + word[at:], word[at + 1] + word[at] + word[at + 2 :]])
    return word[:at] + rest


def hint_for(line: list[str]) -> str:
    """The hint of the parser, or else of `help`; "" if the command would run."""
    try:
        if line[0] == "help" and reading.print_page(line, COMMANDS.task_names):
            return ""
    except StackError as error:
        return error.hint
    return getattr(refusal(*(["--help", *line[1:]] if line[0] == "help" else line)), "hint", "")


def test_no_drawn_word_is_answered_with_a_command_that_deletes_or_stops(monkeypatch) -> None:
    monkeypatch.setattr(reading.search, "find", lambda _: [])
    draw, names = random.Random(int(os.environ.get("TEST_WORD_SEED", 1))), list(COMMANDS.task_names)
    words = draw.sample(sorted(set(re.findall(r"[a-z]{3,}", text("docs/tutorial.md")))), 60)
    words += [*unknown_word.ELSEWHERE, "prod", *(with_slip(name, draw) for name in names * 2)]
    lines = [[*draw.choice([[], ["help"], [draw.choice(names)]]), word] for word in words]
    foreign = [f"--{word}".rstrip("=") for purpose in SAME_PURPOSE for word in purpose.split()]
    for name in names:
        own = {f"--{one.name.replace('_', '-')}": one.kind for one in COMMANDS[name].get_arguments()}
        deleting = [flag for flag, kind in own.items() if re.search(DELETES, flag) and kind is bool]
        slips = [f"--{with_slip(flag[2:], draw)}" for flag in draw.choices([*own, "--help"], k=3)]
        lines += [[name, *deleting[:1], word] for word in (*slips, draw.choice(foreign))]
    hints = {" ".join(line): hint.partition("#")[0] for line in lines if (hint := hint_for(line))}
    assert len(hints) > 180
    harmless = r"--(help|check|plan)\b"
    harmful = {line for line, hint in hints.items() if re.search(f"{HARMFUL}|{DELETES}", hint)}
    assert {line: hints[line] for line in harmful if not re.search(harmless, hints[line])} == {}


@pytest.mark.parametrize(
    ("typed", "hint"),
    [
        ("destroy --yse", "./inv destroy --help   # it has --yes"),
        ("destroy --purge", "./inv destroy --help   # it has --delete-data"),
        ("topology --dry-run", "./inv topology --plan"),
        ("dead-letters --drop --alll", "./inv dead-letters --help   # it has --all"),
        ("dead-letters --alll", "./inv dead-letters --all"),
    ],
)
def test_an_option_is_corrected_only_in_a_harmless_line(typed: str, hint: str) -> None:
    assert refusal(*typed.split()).hint == hint


@pytest.mark.parametrize(
    ("typed", "hint"), [("--drp", ""), ("--sned", "./inv dead-letters --send"), ("--sender", ""), ("-n", "")]
)
def test_no_slip_is_corrected_to_an_option_that_deletes(typed: str, hint: str) -> None:
    assert corrected(["dead-letters", typed], typed, ["--drop", "--send", "--on"]) == hint


@pytest.mark.parametrize("typed", ["pasword", "passsword", "passwrod", "passwort", "Password", "assword"])
def test_one_wrong_key_is_a_slip(typed: str) -> None:
    assert is_slip(typed, "password")


@pytest.mark.parametrize("typed", ["password_hash", "passwd", "psasowrd", "pass", ""])
def test_another_word_is_none(typed: str) -> None:
    assert not is_slip(typed, "password")
