"""A made-up host that `retire` can be tried on: a ledger, accounts and packages of its own."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.gate.ledgers import AllLedgers
from ansible_collections.rabbitry.stack.plugins.module_utils.host import accounts, processes
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.apt import Apt
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.errors import PackageError
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor
from ansible_collections.rabbitry.stack.plugins.module_utils.uninstall.by_ledgers import (
    Retirement,
)

from tests.unit.shared.hosts.placement import GROUP, USER, Place


class FakeAccounts:
    """Accounts of a made-up host, beside those of this one that own its files."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, *names: str) -> None:
        self.names = set(names)
        self.real = {USER: os.geteuid(), GROUP: os.getegid()}
        monkeypatch.setattr(accounts, "run", lambda command: self.names.remove(command[-1]))
        monkeypatch.setattr(accounts, "uid", self.id)
        monkeypatch.setattr(accounts, "gid", self.id)

    def id(self, name: str) -> int | None:
        return 900 if name in self.names else self.real.get(name)


class FakeManager(Apt):
    """Packages of a made-up host."""

    def __init__(self, needed: Mapping[str, str], broken: bool = False) -> None:
        super().__init__()
        self.needed, self.broken = needed, broken
        self.purged: list[str] = []

    def present(self) -> set[str]:
        return {"rabbitmq-server", "erlang-base", "redis-server"}

    def states(self) -> dict[str, str]:
        return dict.fromkeys(self.present(), "installed")

    def manual(self) -> set[str]:
        return set()

    def held(self) -> set[str]:
        return set()

    def purge_script(self, name: str) -> str:
        return ""

    def owned_paths(self, name: str) -> set[str]:
        return set()

    def needed_by_others(self, names: Sequence[str]) -> dict[str, str]:
        return {name: why for name, why in self.needed.items() if name in names}

    def purge(self, names: Sequence[str], keep_configuration: Sequence[str] = ()) -> None:
        if self.broken:
            raise PackageError("broken")
        self.purged = list(names)


class Site:
    """A host below tmp_path with a ledger in state/ledger."""

    def __init__(self, root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.root, self.ledger = root, root / "state" / "ledger"
        self.place = Place(self.ledger)
        self.accounts = FakeAccounts(monkeypatch, "celery", "rabbitmq", "www")
        self.manager = FakeManager({})
        self.stopped: list[str] = []

    def record(self, kind: str, name: object, owner: str = "test", **facts: Any) -> None:
        known = Ledger(owner, self.ledger)
        known.record(kind, str(name), **facts)
        known.save()

    def retire(self, check: bool = False, data: Sequence[str] = ()) -> Retirement:
        inventory = AllLedgers(self.ledger)
        inventory.bookkeeping = (self.root / "run",)
        retirement = Retirement(inventory, self.manager, data, check)
        retirement.all()
        retirement.traces()
        return retirement


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    made = Site(tmp_path, monkeypatch)
    monkeypatch.setattr(processes, "leftovers", lambda *_: [])
    monkeypatch.setattr(
        supervisor, "remove", lambda *entries: made.stopped.extend(e["name"] for e in entries)
    )
    return made


def everything(root: Path) -> list[str]:
    return sorted(str(path.relative_to(root)) for path in root.rglob("*"))
