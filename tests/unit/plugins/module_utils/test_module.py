"""How a module ends after an error."""

from __future__ import annotations

import json
import socket
from typing import Any

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.rabbitry.stack.plugins.module_utils import module
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.plugin_utils.explanation import explanation

HOST = socket.gethostname()


@pytest.fixture
def failure(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> Any:
    monkeypatch.setattr(module.os, "umask", lambda mask: 0)

    def after(error: Exception, **options: bool) -> dict[str, Any]:
        so_far: dict[str, Any] = {}
        with patch_module_args({}), pytest.raises(SystemExit), module.ansible_module({}, so_far, **options):
            so_far["paths"] = ["/etc/redis"]
            raise error
        return json.loads(capsys.readouterr().out)

    return after


def test_a_failure_has_the_hint_the_log_and_what_was_done_before(failure: Any) -> None:
    faults = [{"message": "one", "hint": ""}, {"message": "two", "hint": "ls"}]
    result = failure(HintedError("Redis is down", "./inv up", ["last line"], faults=faults))
    wanted = {"msg": "Redis is down", "hint": "./inv up", "log": ["last line"], "faults": faults}
    assert result.items() >= {**wanted, "failed": True, "paths": ["/etc/redis"]}.items()


def test_an_error_of_the_system_names_its_file(failure: Any) -> None:
    result = failure(PermissionError(13, "Permission denied", "/etc/redis"))
    assert result["msg"] == "`/etc/redis` cannot be used: Permission denied" and result["failed"]


@pytest.mark.parametrize("message", ["Redis is down", f"Redis is down on {HOST}"])
def test_the_host_is_named_once(failure: Any, message: str) -> None:
    assert failure(HintedError(message), names_host=True)["msg"] == f"Redis is down on {HOST}"


def test_a_plain_playbook_shows_each_remark_below_its_command(failure: Any) -> None:
    hint = "./inv tasks   # or `./inv up`"
    result = failure(HintedError("it waits", hint, faults=[{"message": "it waits", "hint": hint}]))
    assert result["hint"] == result["faults"][0]["hint"] == "./inv tasks\n# >>> or `./inv up`"
    for_commands = explanation(result)
    assert for_commands["hint"] == for_commands["faults"][0]["hint"] == hint


@pytest.mark.parametrize("error", [KeyError("pids"), TypeError("no text")])
def test_an_unexpected_error_has_its_type_its_place_and_its_traceback(failure: Any, error) -> None:
    result = failure(error)
    assert result["msg"].startswith(f"unexpected {type(error).__name__} in ")
    assert result["log"][0].startswith("Traceback") and result["paths"] == ["/etc/redis"]
