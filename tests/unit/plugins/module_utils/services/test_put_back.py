"""A service that ran before a change runs after it, and the change still fails."""

from __future__ import annotations

import sys
from functools import partial

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.arguments.spec import defaults
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.placement import server_trial
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.earlier import Earlier
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.place import Placement
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger, load_all
from ansible_collections.rabbitry.stack.plugins.module_utils.services import (
    put_back,
    readiness,
    request,
    supervisor,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services.control import SupervisorError
from ansible_collections.rabbitry.stack.plugins.module_utils.services.converge import Converge
from ansible_collections.rabbitry.stack.plugins.module_utils.services.put_back import RUNS_AGAIN, WayBack

from tests.unit.shared.hosts.service_machine import ME, machine

__all__ = ["machine"]

REDIS, WORKER, FLOWER = "redis-server", "stack-worker-default", "stack-flower"
NOTHING = {name: [] for name in ("groups", "users", "directories", "secret_files", "links", "absent")}


@pytest.fixture
def host(machine, monkeypatch):
    """A machine whose services exit with `wrong` in a file or command; its supervisor refuses one unit."""
    start, machine.variables = machine.hand.start, machine.folder / "celery.env"
    machine.ledgers, records = machine.folder / "ledger", machine.folder / "records"

    def start_or_fail(services):
        start(services)
        for service in services:
            read = machine.config.read_text() + machine.variables.read_text() + str(service.command)
            if service.stop_timeout == 13:
                machine.hand.set(service.name, state="failed", pid=0, reason="bad unit")
                raise SupervisorError("it refuses")
            if "wrong" in read:
                machine.hand.set(service.name, state="failed", pid=0)
            if "slow" in read:
                machine.hand.set(service.name, state="starting")

    monkeypatch.setattr(machine.hand, "start", start_or_fail)
    monkeypatch.setattr(machine.hand, "forget", machine.hand.stop)
    monkeypatch.setattr(supervisor, "control", lambda *_: machine.hand)
    monkeypatch.setattr(request, "Converge", partial(Converge, root=machine.ledgers, records=records))
    monkeypatch.setattr(request, "load_all", partial(load_all, machine.ledgers))
    machine.way_back = partial(WayBack, machine.hand, machine.ledgers, records)
    monkeypatch.setattr(
        put_back, "WayBack", lambda *given: WayBack(*given) if given[2:] else machine.way_back()
    )
    variables(machine, "A=1")
    return machine


def variables(machine, text):
    """Write the application's file, as the module `place` does."""
    placement = Placement(Ledger("app", machine.ledgers))
    placement.before_change = partial(machine.way_back().save, "app")
    placement.file({"path": str(machine.variables), "content": text, "mode": "0640", **ME})
    placement.ledger.save()


def module(check=False, **arguments):
    """Run the module `services`; returns its error, or None."""
    try:
        request.execute(defaults(request.ARGUMENTS) | {"programs": {}} | arguments, check)
    except HintedError as error:
        return error
    return None


def up(machine, content, *names, service=None, more=(), mode="0640", **arguments):
    """Run a role that has a configuration file, the files `more`, and the named services."""
    common = {"command": ["/bin/x"], "user": ME["user"], "watch": [str(machine.config)]}
    common |= {"environment_file": str(machine.variables), **(service or {})}
    services = [{"name": name, **common} for name in names or [REDIS]]
    files = [{"path": str(path), "content": content, "mode": mode, **ME} for path in (machine.config, *more)]
    return module(**{"owner": "test", "services": services, "place": {**NOTHING, "files": files}} | arguments)


def state_of(machine):
    """All files of the roles with their modes, their ledgers, and the services that run."""
    paths = [path for path in (*machine.folder.iterdir(), *machine.hand.folder.iterdir()) if path.is_file()]
    entries = {(one["kind"], one["name"]): one for book in load_all(machine.ledgers) for one in book.entries}
    running = {name for name, state in machine.hand.known.items() if state.running}
    return {path: (path.read_text(), path.stat().st_mode) for path in paths}, entries, running


@pytest.mark.parametrize("name", [REDIS, "rabbitmq-server", "redis-sentinel", WORKER, "stack-beat", FLOWER])
def test_a_service_that_exits_runs_again_as_it_was_however_often(host, name):
    up(host, "one", name)
    before = state_of(host)
    for _ in range(2):
        error = up(host, "wrong", name, mode="0600", service={"stop_timeout": 31}, more=[host.folder / "new"])
        assert "has exited" in error.message and error.message.endswith(RUNS_AGAIN)
        assert state_of(host) == before and Earlier.all(host.ledgers) == []
    host.hand.calls.clear()
    assert not up(host, "one", name) and host.hand.calls == []


def test_so_does_one_that_the_supervisor_refuses(host):
    up(host, "one")
    before = state_of(host)
    error = up(host, "two", service={"stop_timeout": 13})
    assert "bad unit" in error.message and error.message.endswith(RUNS_AGAIN) and state_of(host) == before


def test_the_module_waits_for_a_restarted_server_although_the_playbook_waits_later(host):
    assert not up(host, "wrong", wait=False)  # a first start goes on beside the other steps
    up(host, "one")
    assert up(host, "wrong", wait=False).message.endswith(RUNS_AGAIN)


def test_another_service_goes_back_in_the_step_that_waits(host):
    up(host, "one", FLOWER)
    before = state_of(host)
    assert not up(host, "wrong", FLOWER, wait=False)
    assert module().message.endswith(RUNS_AGAIN) and state_of(host) == before


def test_a_server_of_a_cluster_goes_back_to_the_files_before_the_step_that_wrote_them(host):
    up(host, "one")
    before = state_of(host)
    assert not up(host, "wrong", services=[], prune=False)
    assert not up(host, "wrong", check=True)
    assert up(host, "wrong").message.endswith(RUNS_AGAIN) and state_of(host) == before


def test_a_change_that_works_stays_and_is_the_next_way_back(host):
    up(host, "one")
    assert not up(host, "two") and Earlier.all(host.ledgers) == []
    up(host, "wrong")
    assert host.config.read_text() == "two"


def test_a_run_that_changes_nothing_saves_nothing(host, monkeypatch):
    up(host, "one")
    monkeypatch.setattr(WayBack, "_readers", None)
    assert not up(host, "one")


def test_the_variables_go_back_only_if_the_service_needs_that(host):
    up(host, "one", WORKER)
    variables(host, "A=2")
    error = up(host, "one", WORKER, service={"command": ["/bin/x", "--wrong"]})
    assert f"`{WORKER}` in `stack_workers`" in error.hint and host.variables.read_text() == "A=2"
    before = state_of(host)
    variables(host, "A=2\nB=wrong")
    error = up(host, "two", WORKER)
    assert error.message.endswith(RUNS_AGAIN) and state_of(host) == before
    assert error.hint == "correct `B` in `stack_app_environment` in your group_vars"


def test_a_worker_that_a_failing_one_has_replaced_comes_back(host):
    up(host, "one", WORKER)
    before = state_of(host)
    assert up(host, "wrong", "stack-worker-renamed").message.endswith(RUNS_AGAIN)
    assert state_of(host) == before


@pytest.mark.parametrize("case", ["first start", "was stopped", "new packages"])
def test_nothing_is_put_back_for(host, monkeypatch, case):
    if case != "first start":
        up(host, "one")
    if case == "was stopped":
        host.hand.stop([host.service(REDIS)])
    monkeypatch.setattr(Converge, "install", lambda run, _: run.outcome.installed.append("redis"))
    monkeypatch.setattr(Converge, "record_packages", lambda _: None)
    error = up(host, "wrong", packages={"names": []} if case == "new packages" else None)
    assert RUNS_AGAIN not in error.message and host.config.read_text() == "wrong"


@pytest.mark.parametrize(("name", "left"), [(REDIS, "slow"), (WORKER, "one")])
def test_only_a_server_that_is_slow_goes_on_starting(host, monkeypatch, name, left):
    up(host, "one", name)
    monkeypatch.setattr(readiness.deadlines, "for_release", lambda *_: -1000)
    assert "is not ready" in up(host, "slow", name).message and host.config.read_text() == left


@pytest.mark.parametrize(("new", "left"), [("wrong", "one"), ("slow", "slow")])
def test_if_the_earlier_files_fail_too_no_start_is_claimed_and_slow_ones_stay(host, monkeypatch, new, left):
    up(host, "one", WORKER)
    monkeypatch.setattr(readiness.deadlines, "for_release", lambda *_: -1000)
    host.variables.write_text(new)
    assert RUNS_AGAIN not in up(host, new, WORKER).message and host.config.read_text() == left


@pytest.mark.parametrize(("applies", "left"), [(True, "A=1"), (False, "A=2")])
def test_variables_with_which_the_build_fails_go_back(host, applies, left):
    up(host, "one", WORKER)
    (host.folder / "current").mkdir()
    variables(host, "A=2")
    build = put_back.around_build(str(host.folder), "app", applies=applies, root=host.ledgers)
    with pytest.raises(HintedError, match="no import"), build:
        raise HintedError("no import")
    assert host.variables.read_text() == left


def test_the_definitions_are_kept_until_the_broker_has_taken_them(host):
    document = host.folder / "definitions.json"
    up(host, "one", more=[document])
    up(host, "two", more=[document])
    assert [*Earlier.load("test", host.ledgers).saved] == [str(document)]


def trial(host, program):
    command = [sys.executable, "-c", f"text = open({str(host.config)!r}).read(); {program}"]
    reads, settings = [str(host.config)], {"redis_settings": ["hz", "maxclients"]}
    return {"service": REDIS, "command": command, "reads": reads, "refusal": "FATAL", "settings": settings}


def test_a_server_that_refuses_its_files_is_not_stopped(host):
    refuses = trial(host, "'lots' in text and print('hello\\nFATAL\\n', repr(text.splitlines()[-1]))")
    up(host, "port 1", trial=refuses)
    before = state_of(host)
    host.hand.calls.clear()
    error = up(host, "port 2\nhz 5\nmaxclients lots", trial=refuses)
    assert error.message.endswith(put_back.RUNS_ON) and error.log == ["FATAL", " 'maxclients lots'"]
    assert error.hint == "correct `maxclients` in `redis_settings` in your group_vars"
    assert host.hand.calls == [] and state_of(host) == before
    assert not up(host, "port 2\nhz 5", trial=refuses) and f"start {REDIS}" in host.hand.calls


def test_a_trial_that_fails_in_another_way_refuses_nothing(host):
    up(host, "one")
    assert not up(host, "two", trial=trial(host, "exit('the node does not answer')"))
    assert not up(host, "three", trial={**trial(host, ""), "command": ["/no/such"]})


def test_a_refusal_shows_no_password(host):
    quotes = trial(host, "print('FATAL >>>', repr('masterauth two words'))")
    assert server_trial.refusal(quotes, ME["user"]) == ["FATAL >>> 'masterauth ***'"]
