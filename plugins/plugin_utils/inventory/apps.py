"""Checks each application of the inventory, and that no two of them conflict."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Literal, TypeVar

from ..fault import Fault
from ..schema.app_keys import DECISIONS, only_app_settings
from ..schema.app_types import App
from ..schema.option import MODEL
from ..schema.stack_types import StackVariables, Worker
from ..stack import application_facts
from ..stack.apps import app_service, apps, servers_only, variable_of
from ..stack.celery_workers import misfits, parse_autoscale
from ..stack.managed_addresses import managed_server
from .environment import check_environment
from .numbers import NONE_LEFT

T = TypeVar("T")


def check_workers(
    workers: list[Worker],
    queues: list[str],
    longest_task: int | None,
    elsewhere: Iterable[str] = (),
) -> Iterator[Fault]:
    """Yield faults for workers with undeclared queues or the same name, and for queues without a
    worker. `elsewhere` are the queues that workers on other hosts consume.
    """
    for name, count in Counter(worker["name"] for worker in workers if "name" in worker).items():
        if count > 1:
            yield Fault(
                f"{count} workers are named `{name}`",
                f"give each worker in stack_workers ({MODEL}) its own name",
            )
    for queue in sorted(duplicates(queues)):
        yield Fault(
            f"the queue `{queue}` is declared twice in `stack_queues`",
            f"remove one `{queue}` from stack_queues",
        )
    if None in queues or any(None in worker.get("queues", []) for worker in workers):
        # An invalid name was reported already; checks that depend on it would only repeat that.
        return
    for worker in workers:
        name, consumed = worker.get("name", "?"), worker.get("queues", [])
        for queue in consumed:
            if queue not in queues:
                yield Fault(
                    f"the worker `{name}` consumes `{queue}`, which `stack_queues` does not declare",
                    f"add `{queue}` to stack_queues, or remove it from the worker `{name}`",
                )
        yield from misfits(worker, longest_task)
    consumed_anywhere = {queue for worker in workers for queue in worker.get("queues", [])} | set(elsewhere)
    for queue in dict.fromkeys(queues):
        if queue not in consumed_anywhere:
            yield Fault(
                f"no worker consumes the queue `{queue}`",
                f"add `{queue}` to the queues of a worker in stack_workers",
            )


# Keys whose values must differ between applications: {key: noun for messages}.
UNIQUE: dict[Literal["vhost", "db"], str] = {"vhost": "virtual host", "db": "Redis database"}


def applications(stack: StackVariables) -> list[App]:
    """Return the applications that the variables in `stack` declare, each with all its settings. An entry of
    `stack_apps` with an invalid value, which is None here, is left out.
    """
    entries = [entry for entry in stack["stack_apps"] or [] if None not in entry.values()]
    if stack["stack_apps"] and not entries:
        return []
    single_app = only_app_settings(stack)
    single_app["db"] = stack.get("only_db", managed_server(str(stack["stack_backend_url"] or ""))["db"])
    single_app["broker_database"] = stack["stack_broker_database"]
    found = apps(entries, single_app, facts=application_facts.read(str(stack["stack_state_dir"] or "")))
    return [servers_only(app) if app["label"] in stack.get("servers_only", ()) else app for app in found]


def check_apps(all_apps: Sequence[App], elsewhere: Mapping[str, Sequence[Worker]]) -> Iterator[Fault]:
    """Yield the faults in each application's settings, and for names or values that two applications must not
    share. `elsewhere` is {application label: its workers on other hosts}.
    """
    for app in all_apps:
        yield from _check(app, elsewhere.get(app["label"], ()))
        if app["db"] == NONE_LEFT:
            message = (
                f"Redis has no database left for `{app['label']}`: each has keys, or has been given away"
            )
            hint = "give its entry in `stack_apps` the `db` of a removed application, whose data it then gets"
            yield Fault(message, hint)
    labels = [app["label"] for app in all_apps]
    for name in duplicates(labels):
        yield Fault(
            f"{labels.count(name)} applications are named `{name}`",
            f"give each application in stack_apps ({MODEL}) its own name, so that only one is called "
            f"`{name}`",
        )
    for key, what in UNIQUE.items():
        for value in duplicates(app[key] for app in all_apps if app[key] not in (None, NONE_LEFT)):
            both = [app for app in all_apps if app[key] == value]
            names = " and ".join(f"`{app['label']}`" for app in both)
            hint = f"give `{variable_of(both[-1], key)}` another value"
            yield Fault(f"the applications {names} have the same {what}, `{value}`", hint)
    services = [
        app_service(app, "worker", name)
        for app in all_apps
        # `check_workers` reports workers with the same name in one application.
        for name in dict.fromkeys(worker.get("name") for worker in app["workers"] or [])
        if name
    ]
    for name in duplicates(services):
        yield Fault(f"two workers would have the service name `{name}`", f"rename one in {MODEL}")


def needs_others(all_apps: Iterable[App]) -> bool:
    """Whether the checks must look up the workers of other hosts, because on this host an application has no
    worker, or a queue that no worker consumes.
    """
    for app in all_apps:
        if app["workers"] == [] and not app.get("servers_only"):
            return True
        consumed = {queue for worker in app["workers"] or [] for queue in worker.get("queues") or []}
        if set(app["queues"] or []) - consumed:
            return True
    return False


def _check(app: App, elsewhere: Sequence[Worker]) -> Iterator[Fault]:
    """Yield the faults in one application's environment variables, workers and queues; `elsewhere` are its
    workers on other hosts.
    """
    yield from check_environment(app["environment"] or {}, variable_of(app, "environment"))
    if app.get("servers_only") or app["workers"] is None or app["queues"] is None:
        return
    if not app["workers"] and not elsewhere:
        variable = variable_of(app, "workers")
        yield Fault(
            f"`{variable}` is empty on every host, so no worker would run the tasks",
            f"write `{variable.rpartition('.')[2]}: [{{name: default}}]`",
        )
    consumed_elsewhere = {str(queue) for worker in elsewhere for queue in worker.get("queues") or []}
    if app["own_queues"]:
        # They are those of the last import, and the next one may find others; `up` warns after it.
        consumed_elsewhere |= set(app["queues"])
    for fault in check_workers(app["workers"], app["queues"], app["time_limit"], consumed_elsewhere):
        yield _named_in_stack_apps(app, fault)


def _named_in_stack_apps(app: App, fault: Fault) -> Fault:
    """Reword a fault for an application declared in `stack_apps`, so that it names the entry's keys instead
    of `stack_*` variables. Other applications' faults are returned unchanged.
    """
    if not app["name"]:
        return fault
    message, hint = fault.message, fault.hint
    for key in ("queues", "workers", "longest_task"):
        message, hint = (text.replace(DECISIONS[key], key) for text in (message, hint))
    return replace(fault, message=f"application `{app['name']}`: {message}", hint=f"{hint} in stack_apps")


def duplicates(values: Iterable[T]) -> list[T]:
    """The values that are there more than once."""
    return [value for value, count in Counter(values).items() if count > 1]


def processes(worker: Worker) -> int:
    """The number of a worker's child processes; 0 when the host's processors decide, 1 without prefork."""
    if worker.get("pool", "prefork") != "prefork":
        return 1
    if worker.get("autoscale"):
        return parse_autoscale(worker["autoscale"])[0]
    return int(worker.get("concurrency") or 0)
