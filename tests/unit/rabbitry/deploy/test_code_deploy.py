"""A deployment of code alone takes the playbook's steps through the connections, or leaves it the work."""

from __future__ import annotations

import json
import time
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.origin import origin_of
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.host_order import host_order
from ansible_collections.rabbitry.stack.plugins.plugin_utils import fingerprint, reads, run_record
from ansible_collections.rabbitry.stack.plugins.plugin_utils.collection import COLLECTION
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import deploy as preflight
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import source_checks
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import checksums
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.application import sources

from rabbitry import report
from rabbitry.ansible import host_lock
from rabbitry.connections.connection import Connection
from rabbitry.deploy import code_deploy
from rabbitry.deploy.attempt import Attempt
from rabbitry.errors import Crash, Fault, StackError, not_reached
from rabbitry.events import unprinted
from rabbitry.hosts import unchanged
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.projects.sources import Clone
from tests.unit.shared.stack.stack_document import document

GROUPS = {"mq": ["brokers"], "web1": ["workers", "scheduler"], "web2": ["workers"]}
REPORT = {"tasks": {"tasks.add": {}}}
SMOKE = [{"name": "tasks.add"}]
OF_INVENTORY = {
    "allow_development": [],
    "programs": [],
    "environment": {"TOKEN": "hunter2"},
    "database_url": "",
    "django_settings": "",
}
NOTE = Fault("the disk is almost full")


class Site:
    """Hosts after an `up` of the folder `source`. `answers` replace those of (function, host)."""

    def __init__(self, root: Path, groups: dict[str, list[str]], commands: list[str]) -> None:
        self.source, self.calls, self.answers = root / "shop", [], {}
        self.notes = [NOTE]
        self.source.mkdir()
        (self.source / "tasks.py").write_text("app = 1")
        self.environment = Environment("local", root / "inventory/local.yml", root)
        self.environment.inventory.parent.mkdir()
        self.environment.inventory.write_text("all:\n")
        self.environment.prepare()
        state, data = self.environment.state, document()
        data["hosts"] = [{**data["hosts"][0], "name": name, "groups": own} for name, own in groups.items()]
        self.environment.stack.write_text(json.dumps(data))
        (state / "applications.json").write_text(json.dumps({"app": {"report": REPORT}}))
        app = {"name": "", "label": "app", "source": str(self.source), "module": "tasks", "exclude": []}
        packages = preflight.packages_checksum(sources(app, {"stack_state_dir": str(state)}, str, COLLECTION))

        def host(name: str) -> dict:
            record = {
                "app": app,
                "checked": source_checks.subject({**app, **OF_INVENTORY}, {}),
                "packages": packages,
                "source_variables": {},
                "release": {"commands": commands * (name == "web1")},
                "rollout": {"smoke_tasks": SMOKE, "despite_failures": False},
                "inventory_names": {"celery_app_environment": "stack_app_environment"},
            }
            return {"digest": f"application:app=old variables={name}", "deploys": {"app": record}}

        hosts = {name: host(name) for name in groups}
        run_record.write(state, {"hosts": hosts, "sources": [], "read": reads.merged([])})
        unchanged.remember(self.environment, time.time() + 10, unchanged.HOST)
        (self.source / "tasks.py").write_text("app = 2")

    def call(self, connection: Connection, call) -> object:
        self.calls.append((call.function, connection.host.name, call.arguments))
        usual = {
            "lock": {"in_use": None, "offer": ""},
            "build": {"changed": True, "digest": "new", "venv": "same", "report": REPORT},
            "switch": {"changed": True, "judged": {"tasks.add": {"ended": 1}}, "switched": "/opt"},
        }
        answer = self.answers.get((call.function, connection.host.name), usual.get(call.function))
        if isinstance(answer, BaseException):
            raise answer
        return answer

    def deploy(self, **options: bool) -> bool:
        stack, self.attempt = Stack.load(self.environment.stack), Attempt(self.environment, "run-1")
        unprinted.take()
        return code_deploy.deploy(self.attempt, stack, report.Progress(), **options)

    def given(self, function: str) -> list[tuple[str, dict]]:
        return [(host, given.get("params", given)) for name, host, given in self.calls if name == function]

    def steps(self) -> list[str]:
        return list(dict.fromkeys(name for name, _, _ in self.calls))


@pytest.fixture
def make(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    def made(groups: dict[str, list[str]] = GROUPS, commands: tuple[str, ...] = ()) -> Site:
        site = Site(tmp_path, groups, list(commands))
        monkeypatch.setattr(Connection, "call", lambda connection, call, _=None: site.call(connection, call))
        monkeypatch.setattr(unchanged, "notes_if_as_recorded", lambda *_: site.notes)
        monkeypatch.setattr(
            host_lock,
            "mark",
            lambda _, hosts, state, *__, **___: (
                site.calls.append((state, "", {"hosts": hosts})) or {"web1": "waiting"}
            ),
        )
        return site

    return made


def test_workers_come_host_by_host_then_beat_and_the_last_has_the_smoke_tasks(make) -> None:
    site = make()
    assert site.deploy() and unprinted.take() == [NOTE]
    assert [one.host for one in site.attempt.switches if one.judged][:2] == ["web1", "web2"]
    assert site.steps() == ["lock", "build", "switch", "finish"]
    assert {host for host, _ in site.given("lock")} == {*GROUPS}
    assert {host for host, _ in site.given("build")} == {"web1", "web2"}
    assert [(host, given["part"], given["smoke_tasks"]) for host, given in site.given("switch")] == [
        ("web1", "workers", []),
        ("web2", "workers", SMOKE),
        ("web1", "others", []),
    ]


def test_a_host_with_all_workers_restarts_its_beat_in_the_same_call(make) -> None:
    site = make({"web1": ["brokers", "workers", "scheduler"]})
    site.deploy()
    assert [(given["part"], given["smoke_tasks"]) for _, given in site.given("switch")] == [("all", SMOKE)]


def test_hosts_and_record_get_the_digest_that_preflight_would_compute(make) -> None:
    site = make()
    site.deploy()
    files = checksums.digest(checksums.manifest_of(archive.read(site.source), site.source, None))
    application = fingerprint.compose({"application:app": [[files], {}]})
    digests = {host: f"{application} variables={host}" for host in GROUPS}
    assert {host: given["digest"] for host, given in site.given("finish")} == digests
    recorded = run_record.read(site.environment.state)["hosts"]
    assert {host: record["digest"] for host, record in recorded.items()} == digests
    assert {given["digest"] for _, given in site.given("build")} == {files}


def test_commands_run_once_and_after_every_build(make) -> None:
    site = make(commands=("migrate",))
    site.deploy()
    builds = [(host, given["commands"]) for host, given in site.given("build")]
    assert sorted(builds[:2]) == [("web1", []), ("web2", [])] and builds[2:] == [("web1", ["migrate"])]


@pytest.mark.parametrize(
    "change",
    [
        lambda site: (site.source / "requirements.txt").write_text("requests"),
        lambda site: (site.source / ".python-version").write_text("3.12"),
        lambda site: (site.source / "tasks.py").unlink(),
        lambda site: site.environment.inventory.write_text("all: {vars: {stack_prefetch: 2}}"),
        lambda site: setattr(site, "notes", None),
    ],
    ids=["packages", "Python", "a fault of the source", "inventory", "host"],
)
def test_more_than_code_is_left_to_the_playbook_before_a_host_is_locked(make, change) -> None:
    site = make()
    change(site)
    assert not site.deploy() and not site.calls


def test_the_source_is_checked_as_by_preflight(make, monkeypatch) -> None:
    site = make()
    (site.source / ".env").write_text("DATABASE_URL=postgres://localhost/shop")
    assert site.deploy() and "names a database in DATABASE_URL" in unprinted.take()[-1].message
    assert "hunter2" not in (site.environment.state / run_record.NAME).read_text()
    site.calls.clear()
    unchanged.remember(site.environment, time.time() + 10, unchanged.ALL_BUT_SOURCES)
    monkeypatch.setattr(source_checks, "judge", lambda *_: site.calls.append("judged") or ([NOTE], []))
    assert not site.deploy() and site.calls == ["judged"]


@pytest.mark.parametrize(("own", "is_sent"), [("open-sesame", False), ("another", True)])
def test_the_key_of_an_example_is_not_sent(make, own: str, is_sent: bool) -> None:
    site = make()
    (site.source / ".env.example").write_text("TOKEN_SIGNING_KEY=open-sesame")
    (site.source / ".env").write_text(f"TOKEN_SIGNING_KEY={own}")
    assert (bool(site.deploy()), bool(site.calls)) == (is_sent, is_sent)


def test_a_busy_host_is_left_to_the_playbook_before_any_build(make) -> None:
    site = make()
    site.answers["lock", "mq"] = None
    assert not site.deploy() and site.steps() == ["lock", "free"]


def test_a_new_task_is_left_to_the_playbook_before_the_commands_and_keeps_its_warnings(make) -> None:
    site = make(commands=("migrate",))
    site.answers["build", "web2"] = {"changed": True, "report": {"tasks": {}}, "notes": ["no worker has it"]}
    assert not site.deploy() and unprinted.take() == [Fault("no worker has it")]
    assert site.steps() == ["lock", "build", "free"] and len(site.given("build")) == 2


def test_a_failed_build_restarts_nothing_and_names_the_inventory_s_variable(make) -> None:
    site = make()
    site.answers["build", "web2"] = {
        "failed": True,
        "msg": "no KEY",
        "hint": "celery_app_environment: {KEY: …}",
    }
    with pytest.raises(StackError, match="no KEY") as raised:
        site.deploy()
    assert raised.value.hint == "stack_app_environment: {KEY: …}"
    assert site.steps() == ["lock", "build", "free"]
    assert "no KEY" in next(site.environment.log.glob("*deploy*")).read_text()


def test_after_a_lost_host_no_other_has_its_turn_and_the_others_are_freed(make) -> None:
    site = make()
    site.answers["switch", "web1"] = StackError.of([not_reached("web1", "no route")])
    with pytest.raises(StackError, match="web1 cannot be reached"):
        site.deploy()
    assert [host for host, _ in site.given("switch")] == ["web1"]
    assert site.given("free") == [("", {"hosts": ["mq", "web2"]})] and not site.given("finish")


def test_an_interruption_frees_the_hosts(make) -> None:
    site = make()
    site.answers["switch", "web2"] = KeyboardInterrupt()
    with pytest.raises(StackError) as raised:
        site.deploy()
    assert raised.value.exit_code == 130 and site.steps()[-1] == "free"


@pytest.mark.parametrize(
    ("count", "sizes"),
    [(0, []), (1, [1]), (2, [1, 1]), (19, [1] * 19), (23, [1, *[2] * 11]), (24, [1, *[2] * 11, 1])],
)
def test_one_host_comes_first_and_then_a_tenth_at_a_time(count: int, sizes: list[int]) -> None:
    hosts = [f"web{number}" for number in range(count)]
    turns = host_order({"workers": hosts})["turns"]
    assert [host for turn in turns for host in turn] == hosts and [*map(len, turns)] == sizes


def test_a_newer_commit_on_a_host_is_replaced_only_on_request(make, capsys) -> None:
    site = make()
    commit = Clone.at(site.source).commit()
    running = origin_of({"commit": "f" * 40, "source": "/home/ann/shop", "checksum": "x"})
    site.answers["lock", "web2"] = {
        "in_use": {"release": "a" * 16, "origin": running, "refused": [], "earlier": [], "dotenv": []},
        "offer": "",
    }
    with pytest.raises(StackError, match=r"ffffffff.* runs on web2") as caught:
        site.deploy()
    assert caught.value.faults[0].kind == "other_commit"
    assert "--any-commit" in caught.value.hint and site.steps() == ["lock", "free"]
    assert site.deploy(any_commit=True)
    assert "replaces release aaaaaaaa" in capsys.readouterr().err
    assert {given["origin"]["commit"] for _, given in site.given("build")} == {commit}


@pytest.mark.parametrize("error", [KeyError("offer"), Crash("on host web1: unexpected KeyError")])
def test_a_crash_leaves_the_work_to_the_playbook_only_before_the_build(make, error) -> None:
    site = make()
    site.answers = {("lock", "web1"): error}
    assert not site.deploy() and site.steps() == ["lock", "free"]
    site.answers = {("switch", "web1"): error}
    with pytest.raises((KeyError, StackError)):
        site.deploy()
