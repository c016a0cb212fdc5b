"""Runs applications twice: under plain Celery with Debian's own servers, and on a stack that `up` made."""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any, TypeVar

import yaml

from tests.celery import places
from tests.celery.catalog import INSIDE, OUTSIDE, OWN_WORKER, Application, Stack
from tests.celery.places import JOURNALS, SOURCES, ByHand, Observed
from tests.support import application
from tests.support.checkout import CLONE, Checkout
from tests.support.docker import Result
from tests.support.hosts import Host

T = TypeVar("T")

SERVERS = ("rabbitmq-server", "redis-server")
# Scenarios mostly wait, for a countdown or for a worker.
AT_ONCE = 4 * (os.cpu_count() or 1)
USER = "developer"
INVENTORY = f"{CLONE}/inventory/group_vars/local.yml"


@dataclass(frozen=True)
class OnStack:
    """What `up` said, what `stack_prune` would do, each application's changes, and what each sender saw."""

    up: Result
    topology: Result
    declared: dict[str, list[dict[str, Any]]]
    observed: dict[str, dict[str, Observed]]


@dataclass(frozen=True)
class Runs:
    """Both runs of a stack's applications, and what `smoke` and then `status` have said right after `up`."""

    plain: dict[str, Observed]
    stack: OnStack
    checks: tuple[Result, ...]


def run_twice(stack: Stack, *, with_smoke: bool) -> Runs:
    """Both runs side by side, each on a fresh host, which is gone afterwards."""

    def plain() -> dict[str, Observed]:
        host = Host.start("trixie", "noinit", label="plain", extra=SERVERS, bare=True)
        try:
            return run_plain(host, stack)
        finally:
            host.remove()

    with ThreadPoolExecutor() as pool, Checkout.fresh("celery") as checkout:
        other = pool.submit(plain)
        up = set_up(checkout, stack)
        # Before the scenarios, which leave tasks that never end, and stop workers.
        checks = smoke_and_status(checkout) if with_smoke else ()
        on_stack = run_on_stack(checkout, stack, up)
        return Runs(other.result(), on_stack, checks)


def smoke_and_status(checkout: Checkout) -> tuple[Result, ...]:
    """One `smoke` serves all applications, whose waits then overlap."""
    return tuple(checkout.inv(command, "--json", seconds=900, check=False) for command in ("smoke", "status"))


def run_plain(host: Host, stack: Stack) -> dict[str, Observed]:
    """Start the servers with their defaults, and give each application a virtual host or a database."""
    places.copy_sources(host, stack)
    host.run(["useradd", "--create-home", USER])
    host.run(["redis-server", "--daemonize", "yes", "--databases", "64"], cwd="/tmp")
    if stack.broker == "rabbitmq":
        _start_rabbitmq(host, [app.name for app in stack.applications])
    places.make_venv(host, stack)

    def run(app: Application) -> Observed:
        number, by_hand = stack.applications.index(app), ByHand(host, stack, app, USER)
        brokers = {"rabbitmq": f"amqp://localhost/{app.name}", "redis": f"redis://localhost/{63 - number}"}
        results = "" if app.own_results else f"CELERY_RESULT_BACKEND=redis://localhost:6379/{number}"
        by_hand.prepare(f"CELERY_BROKER_URL={brokers[stack.broker]}\n{results}")
        if app.django_settings:
            by_hand.run("python", "-m", "django", "migrate", "--settings", app.django_settings)
        with by_hand.running(beat=app.beat):
            return by_hand.observe() | {"log": by_hand.log()}

    return _each(stack.applications, lambda app: _caught(run, app))


def _start_rabbitmq(host: Host, vhosts: list[str]) -> None:
    everything = dict.fromkeys(("configure", "write", "read"), ".*")
    definitions = {
        "vhosts": [{"name": name} for name in vhosts],
        "users": [{"name": "guest", "password": "guest", "tags": []}],
        "permissions": [{"user": "guest", "vhost": name, **everything} for name in vhosts],
    }
    host.write("/etc/rabbitmq/definitions.json", json.dumps(definitions))
    host.write("/etc/rabbitmq/rabbitmq.conf", "load_definitions = /etc/rabbitmq/definitions.json\n")
    host.run("service rabbitmq-server start", seconds=places.START)


def set_up(checkout: Checkout, stack: Stack) -> Result:
    """Run `up` with an inventory that says no more than the command lines of the plain run do."""
    places.copy_sources(checkout.host, stack)
    places.make_venv(checkout.host, stack)
    inventory = {
        "stack_broker": stack.broker,
        "stack_flower_enabled": False,
        "stack_apps": [{**_entry(app), "db": db} for db, app in enumerate(stack.applications)],
    }
    checkout.host.write(INVENTORY, yaml.safe_dump(inventory))
    return checkout.inv("up", seconds=1800, check=False)


def _entry(app: Application) -> dict[str, object]:
    journal = f"{JOURNALS}/{app.name}"
    workers = [{"name": name, **({"pool": app.pool} if app.pool else {})} for name in app.workers]
    return {
        "name": app.name,
        "source": f"{SOURCES}/{app.name}",
        "environment": {"JOURNAL": journal},
        "directories": [journal],
        "beat": app.beat,
        **({} if app.is_built else {"venv": places.VENV}),
        **({"workers": workers} if workers != [{"name": "default"}] else {}),
        **({"django_settings": app.django_settings} if app.django_settings else {}),
        **({"results": "settings"} if app.own_results else {}),
    }


def run_on_stack(checkout: Checkout, stack: Stack, up: Result) -> OnStack:
    """Run the scenarios from each sender, also after an `up` that failed: some applications may work."""
    host = checkout.host
    described = checkout.inv("describe", "--json", seconds=600, check=False)
    entries = json.loads(described.out)["apps"] if described.rc == 0 else []
    host.write(INVENTORY, host.run(["cat", INVENTORY]).out + "\nstack_prune: true\n")
    topology = checkout.inv("topology", "--plan", "--json", seconds=600, check=False)

    def run(app: Application) -> dict[str, Observed]:
        return {sender: _caught(_send, host, stack, app, sender) for sender in app.senders}

    declared = {entry["name"]: entry.get("changes", []) for entry in entries}
    return OnStack(up, topology, declared, _each(stack.applications, run))


def _send(host: Host, stack: Stack, app: Application, sender: str) -> Observed:
    account, workers = (
        application.account(app.name),
        [f"stack-worker-{app.name}-{one}" for one in app.workers],
    )

    def log() -> str:
        units = [f"--unit={name}" for name in workers]
        return host.run(["journalctl", "--priority=info", "--lines=40", "--output=cat", *units]).out

    if sender != OWN_WORKER:
        states = host.run(["systemctl", "is-active", *workers], check=False).out.split()
        assert set(states) == {"active"}, f"the stack's workers are {states}:\n{log()}"
    if sender == INSIDE:
        python, home = application.command("python", app=app.name), application.home(app.name)
        return places.observe(host, stack, app, python, user=account, cwd=home) | {"log": log()}
    by_hand = ByHand(host, stack, app, account)
    two = ["grep", "-E", "^CELERY_(BROKER_URL|RESULT_BACKEND)=", f"/etc/rabbitry/celery-{app.name}.env"]
    by_hand.prepare(host.run(two).out)
    if sender == OUTSIDE:
        return by_hand.observe() | {"log": log()}
    # Not `stop`, which waits for tasks: an earlier scenario may have left one that never ends.
    host.run(["systemctl", "stop", "--no-block", *workers])
    host.run(["systemctl", "kill", "--signal=KILL", *workers], check=False)
    with by_hand.running(beat=False):
        return by_hand.observe() | {"log": by_hand.log()}


def _each(applications: Iterable[Application], run: Callable[[Application], T]) -> dict[str, T]:
    with ThreadPoolExecutor(AT_ONCE) as pool:
        started = {app.name: pool.submit(run, app) for app in applications}
    return {name: future.result() for name, future in started.items()}


def _caught(run: Callable[..., Observed], *arguments: object) -> Observed:
    """An application that does not run fails its own tests, and no others."""
    try:
        return run(*arguments)
    except AssertionError as error:
        return {"failed": str(error)}
