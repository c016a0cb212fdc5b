"""A machine whose servers are a table: {port: the password that it takes}."""

from __future__ import annotations

from pathlib import Path

import pytest

from rabbitry.found import probe
from rabbitry.stack import machine


@pytest.fixture
def servers(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> dict[int, str]:
    running: dict[int, str] = {}

    def log_in(address):
        assert address.is_this_machine
        if address.port not in running:
            return None
        return probe.Answer("" if address.password == running[address.port] else "WRONGPASS")

    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "share"))
    monkeypatch.setattr(machine, "on_host", lambda: None)
    monkeypatch.setattr(machine, "in_containers", lambda env: None)
    monkeypatch.setattr(probe, "log_in", log_in)
    monkeypatch.setattr(probe, "waiting", lambda *_: 12)
    monkeypatch.setattr(probe, "takes_records", lambda address: address.user != "limited")
    return running
