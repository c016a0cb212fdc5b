"""States and logs of services, whichever supervisor runs them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from ..host import trees
from ..host.layout import is_darwin
from ..records import ledger
from ..records.ledger import Entry
from . import order, resting, started_with
from .control import Control, SupervisorError, tail
from .description import RUN, Service
from .launchd import Launchd
from .public_state import PublicState
from .supervisord import Supervisord
from .systemd import Systemd

KINDS: dict[str, type[Control]] = {"systemd": Systemd, "supervisord": Supervisord, "launchd": Launchd}


def detect() -> str:
    """The supervisor of this host: `systemd` where it runs, `launchd` on macOS, else `supervisord`."""
    if is_darwin():
        return "launchd"
    return "systemd" if Path("/run/systemd/system").is_dir() else "supervisord"


def control(kind: str = "") -> Control:
    """The object that controls a supervisor, by default that of this host. Raises SupervisorError."""
    kind = kind or detect()
    if kind not in KINDS:
        raise SupervisorError(f"`{kind}` is not a supervisor: known are {', '.join(KINDS)}")
    return KINDS[kind]()


def recorded(names: Sequence[str] | None = None, root: Path = ledger.ROOT) -> dict[str, Entry]:
    """{name: ledger entry} of the named services, by default of all, in the order of their recording."""
    entries = [
        entry for owned in ledger.load_all(root) for entry in owned.entries if entry["kind"] == "service"
    ]
    return {entry["name"]: entry for entry in entries if names is None or entry["name"] in names}


def service_of_entry(entry: Entry) -> Service:
    """The service that a ledger entry describes."""
    return Service.from_vars(
        entry.get("definition") or {"name": entry["name"], "unit": f"{entry['name']}.service"}
    )


def states(names: Sequence[str], root: Path = ledger.ROOT) -> dict[str, PublicState]:
    """{name: state} of these services."""
    by_name: dict[str, PublicState] = {}
    for kind, services in _by_supervisor(names, root).items():
        by_name |= {name: state.public() for name, state in control(kind).states(services).items()}
    return resting.with_resting({name: by_name[name] for name in names})


def logs(name: str, lines: int = 30, root: Path = ledger.ROOT) -> list[str]:
    """The last lines of a service's output and of its own log files."""
    ((kind, (service,)),) = _by_supervisor([name], root).items()
    return log_of(control(kind), service, lines)


def output_since(name: str, moment: float, lines: int, root: Path = ledger.ROOT) -> list[str]:
    """The last lines of a service's output from `moment` on, by the host's clock and not the service's."""
    ((kind, (service,)),) = _by_supervisor([name], root).items()
    return control(kind).log_since(service, lines, moment)


def log_of(
    supervisor: Control, service: Service, lines: int, marks: Mapping[str, float] | None = None
) -> list[str]:
    """The last lines of a service's logs; `marks` are positions to begin at (see `readiness.BeforeStart`)."""
    positions = marks or {}
    file_lines = [line for path in service.log_files for line in tail(path, lines, positions.get(path))]
    return [*supervisor.log(service, lines, positions.get("")), *file_lines][-lines:]


def remove(entry: Entry, *more: Entry) -> None:
    """Stop services by their ledger entries, remove them from their supervisors and delete their files.

    Clients are stopped before servers. Raises SupervisorError.
    """
    entries = [entry, *more]
    for kind in dict.fromkeys(str(one["supervisor"]) for one in entries):
        same_kind = [one for one in entries if one["supervisor"] == kind]
        supervisor, services = control(kind), [service_of_entry(one) for one in same_kind]
        supervisor.forget(order.for_start(services))
        for path in (Path(name) for one in same_kind for name in one["unit_path"]):
            path.unlink(missing_ok=True)
            if path.parent.name.endswith(".service.d"):
                with suppress(OSError):  # it is gone already, or has other drop-ins
                    path.parent.rmdir()
        for service in services:
            started_with.forget(service.name)
            for name in service.runtime_dirs:
                with suppress(trees.Stays):
                    trees.delete(Path(RUN) / name)
        supervisor.reload([], [])
        supervisor.finish()
    if Path(RUN).is_dir() and not any(Path(RUN).iterdir()):
        Path(RUN).rmdir()


def _by_supervisor(names: Sequence[str], root: Path) -> dict[str, list[Service]]:
    entries = recorded(names, root)
    services: dict[str, list[Service]] = {}
    for name in names:
        entry = entries.get(name) or Entry(kind="service", name=name, supervisor=detect())
        services.setdefault(str(entry["supervisor"]), []).append(service_of_entry(entry))
    return services
