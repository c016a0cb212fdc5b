"""`destroy` says in a few lines whose stack it is and what goes, and where the applications' data is kept."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.status import Status

from rabbitry.ansible import playbooks
from rabbitry.commands.setup import destroy as verb
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from tests.unit.shared.evidence.typed import built
from tests.unit.shared.stack import stack_document

DATA = "/var/lib/rabbitry/data"
SERVERS = [{"kind": "service", "name": name} for name in ("rabbitmq-server", "redis-server")]
FILES = [{"kind": "file", "name": f"/etc/rabbitry/{number}"} for number in range(90)]
QUEUES = [{"vhost": "app", "name": f"q{count}", "ready": count, "unacknowledged": 1000} for count in range(8)]


class Hosts:
    """Returns the plan as the playbook does, and notes whether it ran for real."""

    def __init__(self, environment: Environment) -> None:
        self.environment, self.destroyed = environment, False
        self.host: dict[str, Any] = {"name": "web1", "removed": [*SERVERS, *FILES], "env": "prod"}
        self.host |= {
            "restored": [],
            "kept": [{"kind": "package", "name": "ca", "why": "was there before Rabbitry"}],
        }
        self.state: Any = {"broker": {"queues": QUEUES, "delayed": {"app": 1}}, "backend": {"keys": 312}}

    def run(self, playbook: str, *_: object, check: bool = False, **options: Any) -> playbooks.Run:
        if playbook == "describe":
            raise StackError("the inventory is broken", "")
        self.destroyed |= not check
        to = "" if options["extra"]["rabbitry_delete_data"] else "/kept" if check else "/kept/today"
        host = {**self.host, "data": [{"name": DATA, "files": 1, "bytes": 8192, "to": to}]}
        return playbooks.Run((), Path(), answers={"schema": 1, "hosts": [host]})


@pytest.fixture
def hosts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Hosts:
    made = Hosts(Environment("local", tmp_path / "inventory/local.yml", tmp_path))
    made.environment.prepare()
    made.environment.stack.write_text(json.dumps(stack_document.document()))
    monkeypatch.setattr(playbooks, "run", made.run)
    monkeypatch.setattr(verb, "host_states", lambda *_: {"localhost": built(Status, made.state)})
    return made


def declined(hosts: Hosts, capsys: pytest.CaptureFixture[str], **options: bool) -> list[str]:
    with pytest.raises(StackError, match="nothing was removed"):
        verb.destroy(hosts.environment, **options)
    assert not hosts.destroyed
    return [" ".join(line.split()) for line in capsys.readouterr().out.splitlines()]


def test_the_question_has_a_few_lines(hosts: Hosts, capsys: pytest.CaptureFixture[str]) -> None:
    assert declined(hosts, capsys) == [
        "This removes the stack of the environment `prod` on web1.",
        "messages 8,029 (q7: 1,007, q6: 1,006, q5: 1,005, q4: 1,004, q3: 1,003 and 4 more)",
        "keys 312 in Redis, such as results of tasks",
        f"files {DATA} (1 file, 9 kB): kept in /kept",
        "also goes 2 services, 90 paths of the installation",
        "stays package ca",
        "whole list ./inv destroy --verbose",
    ]


def test_what_stays_for_somebody_has_a_line_with_the_reason(
    hosts: Hosts, capsys: pytest.CaptureFixture[str]
) -> None:
    hosts.host["kept"] += [
        {"kind": "directory", "name": "/etc/redis", "why": "holds `redis-blog.conf`", "for_others": True},
        {"kind": "package", "name": "liblzf1", "why": "`redis-tools` needs it"},
    ]
    assert [line for line in declined(hosts, capsys) if line.startswith("stays")] == [
        "stays directory /etc/redis: holds `redis-blog.conf`",
        "stays package ca, package liblzf1",
    ]


def test_the_whole_list_is_there_on_request(hosts: Hosts, capsys: pytest.CaptureFixture[str]) -> None:
    lines = declined(hosts, capsys, verbose=True)
    assert lines[0] == "web1: 92 removed, 0 restored, 1 kept"
    assert {"- file /etc/rabbitry/89", "= package ca (was there before Rabbitry)"} <= set(lines)


@pytest.mark.parametrize("has_model", [True, False])
def test_servers_that_cannot_be_asked_are_not_called_empty(
    hosts: Hosts, capsys: pytest.CaptureFixture[str], has_model: bool
) -> None:
    hosts.state = {"broker": {"fault": "refused"}, "backend": {"fault": "refused"}}
    if not has_model:
        hosts.environment.stack.unlink()
    messages, keys = declined(hosts, capsys)[1:3]
    assert messages.startswith("messages an unknown number") and keys.startswith("keys an unknown number")


def test_a_host_without_servers_loses_no_messages(hosts: Hosts, capsys: pytest.CaptureFixture[str]) -> None:
    hosts.host["removed"] = FILES
    verb.destroy(hosts.environment, yes=True)
    said = capsys.readouterr().out
    assert "messages" not in said and "keys" not in said and "definitions" not in said


def test_it_says_where_the_data_is_now(hosts: Hosts, capsys: pytest.CaptureFixture[str]) -> None:
    verb.destroy(hosts.environment, yes=True)
    assert f"kept on web1: the files of {DATA} are in /kept/today\n" in capsys.readouterr().out


def test_data_is_only_deleted_on_request(hosts: Hosts, capsys: pytest.CaptureFixture[str]) -> None:
    assert f"files {DATA} (1 file, 9 kB): deleted without a copy" in declined(hosts, capsys, delete_data=True)
