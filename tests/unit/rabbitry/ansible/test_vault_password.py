"""What the real Ansible says of a vault that it cannot open becomes an error that names the variable."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from rabbitry.ansible import inventory, vault_password
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment


@pytest.mark.parametrize(
    ("given", "reason"),
    [("", "is not set"), ("wrong", "does not contain the vault's password"), ("absent", "is not a file")],
)
@pytest.mark.ci
def test_the_error_says_how_to_give_the_password(
    tmp_path: Path, monkeypatch, given: str, reason: str
) -> None:
    (tmp_path / "inventory/group_vars").mkdir(parents=True)
    (tmp_path / "inventory/prod.yml").write_text("workers: {hosts: {web1: }}")
    (tmp_path / "inventory/group_vars/all.yml").write_bytes(VaultLib().encrypt("a: 1", VaultSecret(b"word")))
    (tmp_path / "wrong").write_text("other")
    monkeypatch.delenv(vault_password.VARIABLE, raising=False)
    if given:
        monkeypatch.setenv(vault_password.VARIABLE, str(tmp_path / given))
    environment = Environment("prod", tmp_path / "inventory/prod.yml", tmp_path)
    with pytest.raises(StackError, match=reason) as caught, vault_password.explained():
        inventory.listed(environment)
    assert caught.value.hint.startswith("export ANSIBLE_VAULT_PASSWORD_FILE=") and not caught.value.log


def test_another_error_stays_as_it_is() -> None:
    error = StackError("the task `vault.open` failed")
    with pytest.raises(StackError) as caught, vault_password.explained():
        raise error
    assert caught.value is error
