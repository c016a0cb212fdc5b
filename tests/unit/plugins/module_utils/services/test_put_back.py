"""A server that ran before a change runs after it, and the change still fails."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.arguments.spec import defaults
from ansible_collections.rabbitry.stack.plugins.module_utils.services import put_back, readiness, request
from ansible_collections.rabbitry.stack.plugins.module_utils.services.control import SupervisorError

from tests.unit.shared.hosts.service_machine import ME, machine

__all__ = ["machine"]

REDIS = "redis-server"
NOTHING = {name: [] for name in ("groups", "users", "directories", "secret_files", "links", "absent")}


@pytest.fixture
def host(machine, monkeypatch):
    """A machine whose services exit with the configuration `wrong`, and whose supervisor refuses one unit."""
    start = machine.hand.start

    def start_or_fail(services):
        start(services)
        for service in services:
            if service.stop_timeout == 13:
                machine.hand.set(service.name, state="failed", pid=0, reason="bad unit")
                raise SupervisorError("it refuses")
            if machine.config.read_text() == "wrong":
                machine.hand.set(service.name, state="failed", pid=0)
            if machine.config.read_text() == "slow":
                machine.hand.set(service.name, state="starting")

    monkeypatch.setattr(machine.hand, "start", start_or_fail)
    return machine


def up(machine, content, name=REDIS, installed=(), mode="0640", **change):
    """Run a role with one file and one service; returns the outcome."""
    run, service = machine.converge(), machine.service(name, **change)
    run.look_at_servers(None)
    earlier = put_back.Earlier(run)
    run.outcome.installed += installed
    run.place({**NOTHING, "files": [{"path": str(machine.config), "content": content, "mode": mode, **ME}]})
    with earlier.back_after_failure({}, None):
        run.start([service], {}, restart=False, prune=True)
        run.wait([service])
    return run.outcome


def state_of(machine):
    """The files of the role with their modes, and its ledger."""
    paths = (machine.config, *machine.hand.folder.iterdir())
    return [(path.read_text(), path.stat().st_mode) for path in paths], machine.converge().ledger.entries


@pytest.mark.parametrize("name", [REDIS, "rabbitmq-server", "redis-sentinel"])
def test_a_service_that_exits_runs_again_as_it_was(host, name):
    up(host, "one", name)
    before = state_of(host)
    (fault,) = up(host, "wrong", name, mode="0600", stop_timeout=31).faults
    assert "has exited" in fault.message and fault.message.endswith(put_back.RUNS_AGAIN)
    assert host.hand.known[name].running and state_of(host) == before
    assert not up(host, "one", name).changed


def test_so_does_one_that_the_supervisor_refuses(host):
    up(host, "one")
    before = state_of(host)
    with pytest.raises(readiness.NotStarted) as refused:
        up(host, "two", stop_timeout=13)
    assert "bad unit" in refused.value.message and refused.value.message.endswith(put_back.RUNS_AGAIN)
    assert host.hand.known[REDIS].running and state_of(host) == before


def test_the_module_waits_for_a_restarted_server_although_the_playbook_waits_later(host, monkeypatch):
    monkeypatch.setattr(request, "Converge", lambda *_: host.converge())

    def module(content):
        place = {**NOTHING, "files": [{"path": str(host.config), "content": content, "mode": "0640", **ME}]}
        services = [{"name": REDIS, "command": ["/bin/x"], "user": ME["user"], "watch": [str(host.config)]}]
        given = {"owner": "test", "services": services, "place": place, "programs": {}, "wait": False}
        return request._apply_description(defaults(request.ARGUMENTS) | given, host.hand, False).outcome

    assert not module("wrong").faults  # a first start goes on beside the other steps
    module("one")
    assert module("wrong").faults[0].message.endswith(put_back.RUNS_AGAIN)


def test_a_change_that_works_stays(host):
    up(host, "one")
    assert not up(host, "two").faults and host.config.read_text() == "two"


@pytest.mark.parametrize("case", ["first start", "was stopped", "did not answer", "new packages", "a worker"])
def test_nothing_is_put_back_for(host, monkeypatch, case):
    name = "stack-worker-default" if case == "a worker" else REDIS
    if case != "first start":
        up(host, "one", name)
    if case == "was stopped":
        host.hand.stop([host.service(name)])
    if case == "did not answer":
        monkeypatch.setattr(put_back, "why_not_ready", lambda _: "nothing answers")
    (fault,) = up(host, "wrong", name, installed=["redis"] * (case == "new packages")).faults
    assert put_back.RUNS_AGAIN not in fault.message and host.config.read_text() == "wrong"


def test_a_server_that_is_only_slow_goes_on_starting(host, monkeypatch):
    up(host, "one")
    monkeypatch.setattr(readiness.deadlines, "for_release", lambda *_: -1000)
    (fault,) = up(host, "slow").faults
    assert "is not ready" in fault.message and host.config.read_text() == "slow"


def test_the_error_claims_no_start_that_has_failed_too(host):
    up(host, "one")
    host.config.write_text("wrong")
    (fault,) = up(host, "wrong", stop_timeout=31).faults
    assert put_back.RUNS_AGAIN not in fault.message
