"""What a user without a usable sudo is told; tests/flow/team/test_ordinary_user.py has the real sudo."""

from __future__ import annotations

from pathlib import Path

import pytest

from rabbitry import report
from rabbitry.controller import sudo
from rabbitry.errors import StackError


@pytest.fixture(autouse=True)
def ordinary_user(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(sudo, "_seen_ticket", [])
    monkeypatch.setattr(sudo, "is_needed", lambda: True)
    monkeypatch.setattr(report, "ask_secret", lambda question: pytest.fail("a question is of no use"))


def refusing(folder: Path, words: str) -> None:
    (folder / "sudo").write_text(f'#!/bin/sh\necho "{words}" >&2; exit 1\n')
    (folder / "sudo").chmod(0o755)


def test_without_sudo_the_hint_is_containers() -> None:
    with pytest.raises(StackError, match="sudo is not installed") as caught:
        sudo.unattended(["true"])
    assert caught.value.hint.startswith("./inv up --on compose")


@pytest.mark.parametrize(
    "words", ["Sorry, user ann may not run sudo on web1.", "sudo: I'm sorry ann. I'm afraid I can't do that"]
)
def test_without_a_right_no_password_is_asked(words: str, tmp_path: Path) -> None:
    refusing(tmp_path, words)
    with pytest.raises(StackError, match="does not let") as caught:
        sudo.password()
    assert caught.value.log == [words] and caught.value.hint.startswith("./inv up --on compose")


def test_requiretty_is_named_before_a_password_is_asked(tmp_path: Path) -> None:
    refusing(tmp_path, "sudo: sorry, you must have a tty to run sudo")
    with pytest.raises(StackError, match="has the setting `requiretty`") as caught:
        sudo.password()
    assert " !requiretty' | sudo " in caught.value.hint


def test_without_a_terminal_the_hint_makes_no_files_of_roots(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    refusing(tmp_path, "sudo: a password is required")
    monkeypatch.setattr(report, "has_keyboard", lambda: False)
    with pytest.raises(StackError, match="no terminal to ask on") as caught:
        sudo.check()
    assert caught.value.hint.startswith("./inv ")


def test_a_password_for_remote_hosts_is_tried_before_a_question(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "sudo").write_text('#!/bin/sh\nread -r typed; [ "$typed" = sesame ]\n')
    (tmp_path / "sudo").chmod(0o755)
    for name in ("_accepted", "_offered"):
        monkeypatch.setattr(sudo, name, [])
    sudo.offer("sesame")
    assert sudo.unattended(["id"]) == (["sudo", "--stdin", "--prompt=", "--", "id"], "sesame\n")
