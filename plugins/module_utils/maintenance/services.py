"""Marks a host's maintenance on this host, and stops and starts this host's services for it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path

from ..messages.errors import HintedError
from ..records import current_run, ledger
from ..services import order, out_of_service, request, supervisor
from ..services.description import Service
from ..services.out_of_service import Absence, Marks


def refuse_other_run(who: Mapping[str, str], root: Path = ledger.ROOT) -> None:
    """Raise HintedError while a command from another checkout is changing this host."""
    try:
        current_run.refuse_other(who, root)
    except current_run.Busy as busy:
        raise HintedError(str(busy), "./inv status   # and try again when that run has finished") from busy


def mark(here: str, host: str, absence: Absence, root: Path = ledger.ROOT) -> None:
    """Record on this host, whose name is `here`, that `host` is in maintenance."""
    with ledger.locked(root):
        _write(here, {**out_of_service.read(root).hosts, host: absence}, root)


def unmark(here: str, host: str, root: Path = ledger.ROOT) -> None:
    """Record that the maintenance of `host` has ended."""
    with ledger.locked(root):
        _write(
            here,
            {name: absence for name, absence in out_of_service.read(root).hosts.items() if name != host},
            root,
        )


def _write(here: str, hosts: Mapping[str, Absence], root: Path) -> None:
    resting = {
        service.name: host
        for host, absence in hosts.items()
        for service in _services(root)
        if not absence.returning
        and (
            service.name != order.WATCHER
            if host == here
            else absence.stops_stack and order.is_client(service)
        )
    }
    out_of_service.write(Marks(hosts, resting), root)


def stop_clients() -> list[str]:
    """Stop and disable workers, programs, beat and Flower; returns the names of those that were running."""
    return _stop(_is_not_server)


def stop_servers() -> list[str]:
    """Stop and disable RabbitMQ and Redis; returns the names of the services that were running."""
    return _stop(order.is_server)


def start_clients() -> None:
    """Start what `stop_clients` has stopped, and wait until it is ready."""
    _start(_is_not_server)


def start_servers() -> None:
    """Start RabbitMQ and Redis again after `stop_servers`, and wait until they are ready."""
    _start(order.is_server)


def runs(name: str) -> bool:
    """Whether a service's process runs, even if the service is marked as stopped for maintenance."""
    services = [service for service in _services() if service.name == name]
    return bool(services) and bool(supervisor.control().states(services)[name].pid)


def is_down() -> bool:
    """Whether `down` has stopped this host."""
    services = _services()
    return not any(state.enabled for state in supervisor.control().states(services).values())


def _is_not_server(service: Service) -> bool:
    return not order.is_server(service) and service.name != order.WATCHER


def _services(root: Path = ledger.ROOT) -> list[Service]:
    return order.for_start(
        [supervisor.service_of_entry(entry) for entry in supervisor.recorded(root=root).values()]
    )


def _stop(is_meant: Callable[[Service], bool]) -> list[str]:
    control, services = supervisor.control(), [service for service in _services() if is_meant(service)]
    states = control.states(services) if services else {}
    # All at once, so that no worker takes new tasks while another one ends its own.
    if running := [service for service in services if states[service.name].pid]:
        control.stop(running)
    request.by_name([service.name for service in services], "stopped")
    return [service.name for service in running]


def _start(is_meant: Callable[[Service], bool]) -> None:
    resting = out_of_service.read().resting
    names = [service.name for service in _services() if is_meant(service) and service.name not in resting]
    request.by_name(names, "started")
