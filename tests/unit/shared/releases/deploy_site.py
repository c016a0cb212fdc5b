"""Two hosts as `deploy` and `rollback` see them, with stand-ins for the playbooks and the proof."""

from __future__ import annotations

from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.status import Status
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import kept

from rabbitry.ansible import playbooks
from rabbitry.commands.daily import deploy, rollback
from rabbitry.deploy import attempt
from rabbitry.errors import Fault, StackError, not_reached
from rabbitry.events import Result, unprinted
from rabbitry.hosts import releases, way_back
from rabbitry.hosts.releases import ReleaseHistory
from rabbitry.messages import trial
from rabbitry.smoke import proof
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment
from tests.unit.shared.evidence.typed import built
from tests.unit.shared.servers.fake_record import FakeRedis

OLD, NEW = {"release": "a" * 16, "venv": "e" * 16}, {"release": "b" * 16, "venv": "e" * 16}


def use(pair: dict[str, str], by: str = "deploy", run: str = "", failed: str = "", kept: bool = True) -> Any:
    return {**pair, "since": 1e9, "by": by, "run": run, "failed": failed, "kept": kept}


def told(*uses: Any, before: dict[str, str] | None = None) -> dict[str, Any]:
    return {"uses": list(uses), "before": before}


class Site:
    """Plays two hosts; a deployment fails on the host that `breaks` names, `unproven` lets the proof fail."""

    def __init__(self) -> None:
        self.told = {name: told(use(OLD, "up")) for name in ("web1", "web2")}
        self.ran: list[tuple[str, dict[str, Any]]] = []
        self.breaks = ""
        self.unproven = False
        self.ready: dict[str, int] = {}
        self.said, self.result, self.notes = "", proof.Result(), ()
        self.redis, self.judged, self.commands, self.reports = FakeRedis(), {}, {}, {}
        self.celery, self.home = {}, "/opt/rabbitry"
        self.dies, self.failing, self.failed_before = "", [], {}

    def run(self, playbook: str, environment: Environment, **options: Any) -> playbooks.Run:
        extra = options["extra"]
        self.ran.append((playbook, extra))
        absent.begin_change(environment)
        if self.dies and self.dies not in absent.left_out(environment):
            if playbook == "deploy":
                self.told["web1"] = told(use(OLD), use(NEW, run="run-1"), before=OLD)
            del self.told[self.dies]
            raise StackError.of([not_reached(self.dies, "no route", "ssh")])
        if playbook == "deploy":
            for message in self.failing:
                kept.put_back(self.redis, message, "{}", "1")
            for name in self.told:
                if name == self.breaks:
                    raise StackError("release does not work", "journalctl", ["last line"])
                self.told[name] = told(
                    *self.told[name]["uses"], use(NEW, run=extra["rabbitry_run"]), before=OLD
                )
        elif playbook == "rollback":
            for name, pair in extra["rabbitry_pairs"].items():
                self.told[name] = told(*self.told[name]["uses"], use(pair, "rollback", extra["rabbitry_run"]))
        notes = Fault("undid changes made by hand"), Fault("stays at release", kind="needs_deploy")
        for host in self.told:
            seen = {"judged": self.judged.get(host, {}), "failed_before": self.failed_before.get(host, [])}
            options["listen"](
                Result(
                    host,
                    "Restart",
                    "changed",
                    0,
                    "",
                    "",
                    (),
                    (),
                    (*notes, *self.notes),
                    switched=self.home,
                    **seen,
                )
            )
        return playbooks.Run((), Path("log"), (*notes, *self.notes))

    def ask(self, call: Any, names: Any) -> dict[str, Any]:
        if call.function == "celery_of":
            return {name: self.celery[name] for name in names if name in self.celery}
        return {"web1": self.commands} if call.function == "commands_run" else self.reports

    def host_states(self, *_: Any, servers: bool) -> dict[str, Any]:
        queues = [{"vhost": "app", "name": name, "ready": ready} for name, ready in self.ready.items()]
        return {
            name: built(Status, {"releases": {"app": one}, "broker": {"queues": queues}})
            for name, one in self.told.items()
        }

    def prove(self, *_: Any, trusts_long_tasks: bool = True, **__: Any) -> proof.Result:
        if self.unproven and not (self.ready and trusts_long_tasks):
            raise StackError("no answer", "./inv logs")
        return self.result

    def release(self, name: str) -> str:
        current = ReleaseHistory.read(self.told[name]).current
        return current.release[0] if current else ""


@pytest.fixture
def site(monkeypatch: pytest.MonkeyPatch) -> Site:
    made = Site()
    unprinted.take()
    monkeypatch.setattr(playbooks, "run", made.run)
    monkeypatch.setattr(rollback, "new_run", lambda: "run-1")
    monkeypatch.setattr(deploy, "new_run", lambda: "run-1")
    monkeypatch.setattr(releases, "host_states", made.host_states)
    for module in (rollback, attempt):
        monkeypatch.setattr(module, "prove", made.prove)
    monkeypatch.setattr(way_back.WayBack, "_ask", made.ask)
    monkeypatch.setattr(trial, "open_clients", lambda *_, **__: nullcontext([None]))
    monkeypatch.setattr(trial, "redis_session", SimpleNamespace(opened=lambda _: nullcontext(made.redis)))
    return made
