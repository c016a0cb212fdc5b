"""A host in a folder whose services are started by a supervisor in memory."""

from __future__ import annotations

import grp
import os
import pwd
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor
from ansible_collections.rabbitry.stack.plugins.module_utils.services.converge import Converge, Outcome
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

from tests.unit.shared.hosts.fake_supervisor import FakeSupervisor

ME = {"user": pwd.getpwuid(os.getuid()).pw_name, "group": grp.getgrgid(os.getgid()).gr_name}


class Machine:
    """A host in a folder: runs of Converge over one fake supervisor."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.hand = FakeSupervisor(folder / "units")
        self.config = folder / "app.conf"
        self.config.write_text("one")

    def service(self, name: str, **change: Any) -> Service:
        watch = [str(self.config)]
        return Service.from_vars(
            {"name": name, "command": ["/bin/x"], "user": "app", "watch": watch, **change}
        )

    def converge(self, check: bool = False) -> Converge:
        return Converge(self.hand, "test", check, self.folder / "ledger", self.folder / "records")

    def up(self, *services: Service, check: bool = False, restart: bool = False) -> Outcome:
        self.hand.calls.clear()
        run = self.converge(check)
        programs = {str(self.folder / "lib/launch"): "#!/bin/sh\n", str(self.folder / "lib/other"): ""}
        run.start(services, programs, restart, prune=True)
        if not check:
            run.wait(services)
        assert not run.outcome.faults
        return run.outcome


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    monkeypatch.setattr("ansible_collections.rabbitry.stack.plugins.module_utils.services.converge.ROOT", ME)
    monkeypatch.setattr(
        "ansible_collections.rabbitry.stack.plugins.module_utils.services.readiness.UNCHECKED_SECONDS", 0
    )
    monkeypatch.setitem(supervisor.KINDS, "fake", FakeSupervisor)
    tmp_path.chmod(0o755)
    return Machine(tmp_path)
