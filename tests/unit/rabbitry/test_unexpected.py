"""An exception that no code expects is shown with its type and place, and never with a secret."""

from __future__ import annotations

import json
import shlex
import subprocess
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils import version
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import Unexpected
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import client

from rabbitry import unexpected
from rabbitry.errors import StackError
from rabbitry.stack import variable_files

SECRET = "open " + "sesame".upper()


def described(action) -> Unexpected:
    with pytest.raises(Exception) as caught:
        action()
    return Unexpected.of(caught.value)


def chained():
    try:
        float(SECRET)
    except ValueError as error:
        raise RuntimeError("no number") from error


def raising(error):
    def action():
        raise error

    return action


def test_the_place_is_the_last_one_in_our_code_and_a_missing_key_is_named():
    assert " in module_utils/version.py:" in described(lambda: version.numbers(1)).message
    assert " in rabbitry/stack/variable_files.py:" in described(lambda: variable_files.top_indent(1)).message
    assert described(lambda: {}["pids"]).message.endswith(": 'pids'")


@pytest.mark.parametrize(
    "action",
    [
        lambda: {}[SECRET],
        lambda: int(SECRET),
        lambda: json.loads(SECRET),
        chained,
        raising(subprocess.CalledProcessError(1, ["tool", SECRET])),
        raising(client.Refused(f"ERR unknown command '{SECRET}'")),
        raising(TypeError(f"amqp://app:{SECRET.split()[1]}@host/")),
        raising(RuntimeError(f"the password is {SECRET.split()[1]}")),
    ],
)
def test_neither_the_screen_nor_the_private_file_has_a_value(action):
    crash = unexpected.saved(described(action))
    path = Path(shlex.split(crash.hint, comments=True)[1])
    assert path.stat().st_mode & 0o777 == 0o600 and "Traceback" in path.read_text()
    assert "SESAME" not in crash.message + path.read_text()


def test_a_shortcut_ends_with_one_warning_unless_it_has_changed_something_or_refuses(capsys, monkeypatch):
    monkeypatch.setattr(unexpected, "_told", set())
    for _ in range(2):
        with unexpected.shortcut():
            version.numbers(1)
    assert capsys.readouterr().err.count("warning: a shortcut has failed") == 1
    with pytest.raises(StackError), unexpected.shortcut():
        raise StackError("refused")
    with pytest.raises(KeyError), unexpected.shortcut() as shortcut:
        shortcut.has_changed = True
        raise KeyError
