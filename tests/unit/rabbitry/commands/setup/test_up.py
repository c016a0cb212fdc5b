"""What `up` prints at its end and before a failure, and how often it runs its playbook."""

from __future__ import annotations

import json
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from rabbitry.cli.command import warnings_before_failure
from rabbitry.commands.setup import addresses, up
from rabbitry.deploy import attempt
from rabbitry.doctor import application_warnings
from rabbitry.errors import Fault, StackError
from rabbitry.events import Result
from rabbitry.smoke import proof
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Change
from tests.unit.shared.releases.deploy_site import NEW, OLD, site, told, use
from tests.unit.shared.stack.local_environment import environment
from tests.unit.shared.stack.stack_document import stack

__all__ = ["environment", "site"]

MOVE = {"role": "redis", "pin": "redis-server=5:8.0.2-4", "before": "5:8.0.2-3"}


@pytest.mark.parametrize(
    ("found", "says"),
    [
        (
            {"q1": [MOVE], "q2": []},
            ["host  package       from       to", "q1    redis-server  5:8.0.2-3  5:8.0.2-4"],
        ),
        ({"q1": []}, ["no installed package has a newer version in the sources of its host"]),
    ],
)
def test_it_is_told_host_by_host(
    found: dict[str, Any], says: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    addresses.show_package_moves(found)
    assert capsys.readouterr().out.splitlines() == says


@pytest.mark.parametrize(("before", "after", "runs"), [("both", "both", 1), ("only", "", 2), ("", "both", 1)])
def test_servers_end_tls_when_no_client_needs_it(
    before: str, after: str, runs: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    environment, ran = Environment("trio", tmp_path / "trio.yml", tmp_path), []

    def use(tls: str) -> None:
        environment.in_use.write_text(json.dumps({"app": "x"} | ({"stack_tls": tls} if tls else {})))

    def run(*_: object, **__: object) -> None:
        ran.append(1)
        use(after)

    environment.state.mkdir(parents=True)
    use(before)
    monkeypatch.setattr(up.playbooks, "run", run)
    up._play(environment, {}, lambda _: None)
    assert len(ran) == runs


# Preflight, Packages, Application, Tools on PATH, RabbitMQ, Redis, Workers, Beat, Flower, Start, Test tasks.
STEPS = 11
OF_THE_SAMPLE = (
    Change("worker_concurrency", None, 2, "", "stack_workers"),
    Change("stop timeout", None, 315, "", "stack_longest_task"),
    *(
        Change(name, None, 1, "", "")
        for name in ("include", "limit of open files", "queue that is consumed too")
    ),
)


@pytest.fixture
def local(tmp_path):
    environment = Environment("local", tmp_path / "inventory/local.yml", tmp_path)
    environment.prepare()
    return environment


def test_the_first_screen_has_25_lines_and_names_guest_instead_of_the_samples_settings(local, capsys):
    addresses.show(
        local, replace(stack(), apps=(replace(stack().app, changes=OF_THE_SAMPLE),)), Path("site.log")
    )
    said = capsys.readouterr().out
    assert STEPS + len(said.splitlines()) <= 25 and max(map(len, said.splitlines())) <= 100
    assert said.startswith("\nwhat  ") and "--default-logins" in said and "What the stack changes" not in said
    own = replace(stack().app, module="shop", changes=OF_THE_SAMPLE)
    addresses.show(local, replace(stack(), apps=(own,)), Path("site.log"))
    said = capsys.readouterr().out
    assert "guest" not in said and "`shop`" in said and "2 at a time" in said and "`app`" not in said


@pytest.mark.parametrize("fails", [False, True])
def test_each_warning_is_printed_once_also_if_the_test_tasks_fail(local, monkeypatch, capsys, fails):
    of_host, of_application = Fault("a port is open", "close it"), Fault("a queue has no worker", "add one")

    def run(playbook, _, *, listen, **__):
        listen(Result("web1", "Check", "ok", 0, "", "", (), (), (of_host,)))
        return up.playbooks.Run((), Path("site.log"), (of_host,))

    def prove(*_, **__):
        if fails:
            raise StackError("no answer")
        return proof.Result()

    monkeypatch.setattr(up.playbooks, "run", run)
    monkeypatch.setattr(attempt, "prove", prove)
    monkeypatch.setattr(up.membership, "own_part", lambda _: stack())
    monkeypatch.setattr(application_warnings, "warnings", lambda *_: [of_application])
    with pytest.raises(StackError, match="no answer") if fails else nullcontext(), warnings_before_failure():
        up.up_without_code(local)
    said = capsys.readouterr().err
    assert [said.count(one.message) for one in (of_host, of_application)] == [1, 1]


@pytest.mark.parametrize(
    ("is_new", "exit_code", "played", "release"),
    [
        pytest.param(True, 1, ["site", "rollback", "site"], "a", id="new code"),
        pytest.param(False, 1, ["site"], "b", id="no way back"),
        pytest.param(True, 130, ["site"], "b", id="interrupted"),
    ],
)
def test_all_hosts_go_back_from_bad_code_and_then_get_the_other_changes(
    environment, site, monkeypatch, is_new, exit_code, played, release
):
    def run(playbook, *words, extra, listen):
        done = site.run(playbook, *words, extra=extra, listen=lambda _: None)
        if len(site.ran) > 1:
            return done
        site.told["web1"] = told(use(OLD), use(NEW, "up", extra["rabbitry_run"]), before=OLD)
        listen(Result("web1", "Restart", "changed", 0, "", "", (), (), switched=stack().app.home * is_new))
        raise StackError("`shop.work` failed on web2", exit_code=exit_code)

    monkeypatch.setattr(up.playbooks, "run", run)
    with pytest.raises(StackError, match="failed on web2") as caught:
        up.up(environment)
    assert ([name for name, _ in site.ran], site.release("web1")) == (played, release)
    assert site.ran[-1][1].get("rabbitry_keeps_releases", False) is (release == "a")
    assert list(caught.value.ending) == ["release aaaaaaaa runs on web1, web2"] * (release == "a")
