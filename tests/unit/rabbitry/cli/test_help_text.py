"""`--help` has the commands by their purpose, fits 80 columns, and has none of Invoke's own words."""

from __future__ import annotations

import re
import sys

import pytest

import tasks
from rabbitry.cli import command

COMMANDS = [name.replace("_", "-") for name, one in vars(tasks).items() if isinstance(one, command.Command)]


@pytest.fixture
def shown(capsys: pytest.CaptureFixture[str]):
    def show(*words: str) -> str:
        program = command.CommandLine(namespace=command.Commands.from_module(tasks), version="1.2.3")
        program.run([sys.argv[0], *command.as_invoke_reads(words)], exit=False)
        return capsys.readouterr().out

    return show


@pytest.mark.parametrize("words", [(), ("help",), ("--help",), ("-h",)])
def test_everyday_commands_come_first_and_rare_ones_in_one_line(shown, words: tuple[str, ...]) -> None:
    text = shown(*words)
    listed = re.findall(r"^  (\S*)", text, re.M)
    (rare,) = re.findall(r"^Rarely: (.*)", text, re.M)
    assert listed[0] == "dev" and sorted([*listed, *rare.split(", ")]) == sorted(COMMANDS)
    assert re.search(r"^  topology +Create .*users", text, re.M)
    assert max(map(len, text.splitlines())) <= 80 and "--write-pyc" not in text


@pytest.mark.parametrize("name", COMMANDS)
def test_a_commands_help_is_the_same_by_each_way(shown, name: str) -> None:
    text = shown("help", name)
    assert text == shown(name, "--help") == shown("--help", name)
    assert text.startswith(f"Usage: ./inv {name}") and max(map(len, text.splitlines())) <= 80
    assert not re.search(r"Docstring|STRING|other tasks|core-opts", text)


def test_version_is_a_word_too(shown) -> None:
    assert "1.2.3" in shown("version")


@pytest.mark.parametrize(
    ("typed", "read"),
    [
        ("--env shop status --json", "status --env shop --json"),
        ("--env=shop --on compose logs worker", "logs --env=shop --on compose worker"),
        ("--inventory a.yml run -- celery --env x", "run --inventory a.yml -- celery --env x"),
        ("env --format fish", "env --format fish"),
        ("--complete -- ./inv --env", "--complete -- ./inv --env"),
    ],
)
def test_the_environment_may_stand_before_the_command(typed: str, read: str) -> None:
    assert command.as_invoke_reads(typed.split()) == read.split()
