"""A host in a folder, for tests of a rollout."""

from __future__ import annotations

import grp
import os
import pwd
from collections.abc import Callable, Sequence
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records import seal
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import history
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.handover import Handover
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import History, Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.rolling import Rolling
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.rollout import Rollout
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.side_by_side import VersionedDirectory
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.worker_check import (
    Application,
    Lack,
    Task,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services import converge, supervisor
from ansible_collections.rabbitry.stack.plugins.module_utils.services.converge import Converge
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

from tests.unit.shared.hosts.fake_supervisor import FakeSupervisor

A, B, C = Release("a", "v"), Release("b", "v"), Release("c", "w")
SEAL = {"env": "local", "digest": "code=1"}


class Machine:
    """A host in a folder with release A in use by two workers and beat; `lacks` says what a worker lacks."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.home, self.ledgers = folder, folder / "home", folder / "ledger"
        self.hand = FakeSupervisor(folder / "units")
        self.records = folder / "records"
        self.lacks: Callable[[str, str], Lack | None] = lambda service, release: None
        self.ended: list[str] = []
        # {worker: its tasks at each question; the last answer stays}
        self.holds: dict[str, list[list[Task] | None]] = {}
        # {worker: what its record says at each look}, and the tasks' seconds after which a run hangs.
        self.runs: dict[str, list[list[Task] | None]] = {}
        self.usual: dict[str, float] = {}
        self.limits: dict[str, float] = {}
        self.home.mkdir()
        for pair in (A, B, C):
            self.build(pair)
        self.put_links(A)
        worker = ["/bin/celery", "-A", "shop", "worker", "-n"]
        self.define("celery_worker", ("one", [*worker, "one@%h", "-Q", "default,math"]))
        self.define("celery_worker", ("two", [*worker, "two@%h", "-Q", "default"]))
        self.define("celery_beat", ("beat", ["/bin/celery", "-A", "shop", "beat"]))
        self.define("redis", ("redis", ["/bin/redis"]), watch=[])
        seal.seal(**SEAL, root=self.ledgers)
        self.hand.calls.clear()

    def build(self, pair: Release) -> None:
        ledger = Ledger("celery_app", self.ledgers)
        for kind, digest in (("release", pair.release), ("venv", pair.venv)):
            with (shelf := VersionedDirectory(self.home, kind)).locked(ledger):
                shelf.path(digest).mkdir(exist_ok=True)
                shelf.complete(digest)

    def put_links(self, pair: Release) -> None:
        ledger = Ledger("celery_app", self.ledgers)
        history.put(History(self.home), pair, ledger)
        ledger.save()

    def define(self, owner: str, *named: tuple[str, list[str]], watch: Sequence[str] | None = None) -> None:
        watched = [f"{self.home}/venv", f"{self.home}/current"] if watch is None else watch
        common = {"user": "app", "watch": watched, "working_dir": f"{self.home}/current"}
        services = [
            Service.from_vars({"name": name, "command": command, **common}) for name, command in named
        ]
        run = Converge(self.hand, owner, False, self.ledgers, self.records)
        run.start(services, {}, False, prune=False)
        run.wait(services)
        assert not run.outcome.faults

    def rollout(self, run: str = "1", by: str = "deploy") -> Rollout:
        self.handover = Handover(self.hand, self, self.ledgers, self.records)  # type: ignore[arg-type]
        self.handover.note = self.folder / "waiting"
        roller = Rolling(self.handover, 5)
        roller.end = lambda service: self.ended.append(service.name)  # type: ignore[method-assign]
        given = Application("", "", "")
        return Rollout(self.home, given, roller, keep=3, run=run, ledgers=self.ledgers, by=by)

    # What a Remote answers.
    def check(self, service: Service, seconds: float) -> Lack | None:
        return self.lacks(service.name, Release.linked(self.home).release)

    def tasks(self, service: Service) -> list[Task] | None:
        answers = self.holds.get(service.name, [[]])
        return answers.pop(0) if len(answers) > 1 else answers[0]

    def recorded(self, service: Service) -> list[Task] | None:
        answers = self.runs.get(service.name, [None])
        return answers.pop(0) if len(answers) > 1 else answers[0]

    def limit(self, task: str) -> float:
        return self.limits.get(task, 0)

    def hangs_after(self) -> dict[str, float]:
        return self.usual

    def consumes(self, service: Service) -> bool:
        return not {f"drain {service.name}", f"give back {service.name}"} & {*self.hand.calls}

    def cancel(self, service: Service, gives_back: bool = False) -> None:
        self.hand.calls.append(f"{'give back' if gives_back else 'drain'} {service.name}")

    def stands_in(self, temporary: Service, service: Service) -> None:
        pass

    def steps(self) -> list[str]:
        return [call for call in self.hand.calls if call.startswith(("start", "drain", "give back", "stop"))]

    def starts(self) -> list[str]:
        return [call.partition(" ")[2] for call in self.hand.calls if call.startswith("start ")]

    @classmethod
    def prepared(cls, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
        """A machine whose supervisor and folders stand in for those of this host."""
        me = {"user": pwd.getpwuid(os.getuid()).pw_name, "group": grp.getgrgid(os.getgid()).gr_name}
        monkeypatch.setattr(converge, "ROOT", me)
        monkeypatch.setattr(
            "ansible_collections.rabbitry.stack.plugins.module_utils.services.readiness.UNCHECKED_SECONDS", 0
        )
        made = cls(tmp_path)
        monkeypatch.setitem(supervisor.KINDS, "fake", lambda: made.hand)
        monkeypatch.setattr(FakeSupervisor, "forget", FakeSupervisor.stop)
        monkeypatch.setattr(supervisor, "RUN", str(tmp_path / "run"))
        monkeypatch.setattr(supervisor.started_with, "forget", lambda name: None)
        return made
