"""A one-letter option never moves, and none deletes, replaces or repeats something."""

from __future__ import annotations

import sys
from types import SimpleNamespace

import pytest

from rabbitry import tasks
from rabbitry.cli.command import Command, CommandLine, Commands
from rabbitry.errors import StackError


@pytest.mark.parametrize("typed", ["up -n", "rebuild -w", "dead-letters -r", "certificates -n", "secrets -f"])
def test_an_option_that_deletes_or_replaces_has_no_letter(typed: str) -> None:
    with pytest.raises(StackError, match=f"there is no option `{typed[-2:]}`"):
        CommandLine(namespace=Commands.from_module(tasks)).run(["./inv", *typed.split()], exit=False)


def test_a_new_option_takes_no_letter_and_moves_none(monkeypatch: pytest.MonkeyPatch) -> None:
    def logs(fresh: bool = False, follow: bool = False) -> None:
        """Logs.

        --fresh: new in this release
        --follow, -f: go on
        """

    monkeypatch.setitem(sys.modules, "rabbitry.commands.logs", SimpleNamespace(logs=logs))
    names = [argument.names for argument in Command("logs", "Logs.").get_arguments()]
    assert names == [("fresh",), ("follow", "f")]
