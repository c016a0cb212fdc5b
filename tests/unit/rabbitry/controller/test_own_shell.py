"""The caller's real shell is asked for its PATH, and only if the present PATH lacks the tool."""

from __future__ import annotations

import os
from dataclasses import replace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout
from ansible_collections.rabbitry.stack.plugins.module_utils.shell_path.user_files import User

from rabbitry.controller import own_shell

BARE = "/nowhere"


@pytest.fixture
def home(tmp_path, monkeypatch):
    """The home of a user of bash, on a machine whose tool is in the folder `sbin` there."""
    (tmp_path / "sbin").mkdir()
    (tmp_path / "sbin/rabbitmqctl").touch(0o755)
    # The machine's own startup files stay out of it.
    shell = tmp_path / "bash"
    shell.write_text(
        '#!/bin/sh\nif [ "$1" = -l ]; then shift; . "$HOME/.profile"; else . "$HOME/.bashrc"; fi\neval "$3"\n'
    )
    shell.chmod(0o755)
    user = User(name="ann", uid=os.geteuid(), gid=0, home=tmp_path, shell=str(shell))
    monkeypatch.setattr(User, "of", lambda name: user)
    monkeypatch.setattr(layout, "HERE", replace(layout.HERE, prefix=str(tmp_path)))
    monkeypatch.setenv("PATH", BARE)
    return tmp_path


@pytest.mark.parametrize(
    ("profile", "bashrc", "hint"),
    [
        ("printf hello; PATH=$PATH:$HOME/sbin", ":", "exec $SHELL -l"),
        (":", ":", "./inv fix host/command_not_found"),
        ("PATH=$PATH:$HOME/sbin", f"PATH={BARE}", "./inv fix host/command_not_found"),
        ("exit", ":", None),
    ],
)
def test_the_advice_is_what_helps(home, profile, bashrc, hint):
    (home / ".profile").write_text(profile)
    (home / ".bashrc").write_text(bashrc)
    assert [fault.hint for fault in own_shell.advice(own_shell.look())] == ([hint] if hint else [])


def test_no_shell_starts_if_the_tool_is_found_or_not_installed(home, monkeypatch):
    (home / ".profile").write_text(': >"$HOME/started"')
    monkeypatch.setenv("PATH", str(home / "sbin"))
    assert own_shell.look() is None
    (home / "sbin/rabbitmqctl").unlink()
    assert own_shell.look() is None and not (home / "started").exists()
