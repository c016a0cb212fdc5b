"""Which machine gets a backup's inventory and passwords: one that knows nothing of the environment meant."""

from __future__ import annotations

from pathlib import Path

import pytest

from rabbitry.backup.controller_files import NAME
from rabbitry.commands.servers.restore import on_new_controller
from rabbitry.errors import StackError
from tests.unit.shared.stack.backups import written


@pytest.fixture
def root(tmp_path: Path) -> Path:
    (tmp_path / "inventory").mkdir()
    (tmp_path / "inventory/local.yml").touch()
    return tmp_path


def kept(root: Path, env: str, inventory: str) -> str:
    packed = (
        b'{"folder": "inventory", "inventory": [{"path": "x.yml"}], "state": [{"path": "secrets/redis"}]}'
    )
    return str(written(root / "kept", {NAME: packed}, env=env, inventory=inventory))


def test_an_unknown_environment_gets_them(root: Path, capsys: pytest.CaptureFixture[str]) -> None:
    place = kept(root, "shop", "inventory/shop.yml")
    assert on_new_controller(source=place, env="shop", yes=True, root=root)
    assert (root / "inventory/x.yml").exists() and (root / ".state/shop/secrets/redis").exists()
    assert "./inv up --env shop" in capsys.readouterr().out


def test_so_does_one_whose_inventory_comes_with_the_checkout(root: Path) -> None:
    assert on_new_controller(source=kept(root, "local", "inventory/local.yml"), yes=True, root=root)
    assert (root / ".state/local/secrets/redis").exists()


def test_nobody_gets_them_unasked(root: Path) -> None:
    with pytest.raises(StackError, match="nothing was restored"):
        on_new_controller(source=kept(root, "shop", "inventory/shop.yml"), env="shop", root=root)
    assert not (root / ".state").exists()


def test_an_environment_that_is_known_gets_what_the_servers_held(root: Path) -> None:
    (root / ".state/local/secrets").mkdir(parents=True)
    assert not on_new_controller(source=kept(root, "local", "inventory/local.yml"), yes=True, root=root)


def test_another_environment_s_backup_brings_no_inventory(root: Path) -> None:
    (root / ".state/local/secrets").mkdir(parents=True)
    assert not on_new_controller(source=kept(root, "shop", "inventory/shop.yml"), yes=True, root=root)
    assert not (root / "inventory/x.yml").exists()


def test_on_a_new_controller_the_backup_says_which_environment_is_meant(
    root: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    place = kept(root, "shop", "inventory/shop.yml")
    assert on_new_controller(source=place, yes=True, root=root)
    assert f"./inv restore {place} --env shop" in capsys.readouterr().out
    with pytest.raises(StackError, match="the backup is of `shop`") as refused:
        on_new_controller(source=place, yes=True, root=root)
    assert refused.value.hint == f"./inv restore {place} --env shop"


def test_a_new_controller_is_told_that_a_backup_has_no_inventory(root: Path) -> None:
    with pytest.raises(StackError, match="has no inventory and no passwords") as refused:
        on_new_controller(source=str(written(root / "kept", {})), yes=True, root=root)
    assert refused.value.hint.startswith("./inv new app shop && ./inv up --env shop")
