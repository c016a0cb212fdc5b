"""Gathers the facts about a service of this host that fails, whichever supervisor runs it."""

from __future__ import annotations

import os
import pwd
import re
import socket
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from ..explanation.differences import of_service
from ..explanation.report import Access, Facts, no_access
from ..facts.failure import access, drop_ins, needs
from ..facts.failure.comparison import drift
from ..facts.failure.own_error import own_error
from ..facts.failure.trial import CONNECT, KEEP, RESOLVE, Need
from ..host import files, layout
from ..host.obstacles import ENTER, READ, RUN, WRITE, of_package
from ..records import ledger
from ..records.ledger import Entry, Ledger
from ..records.ledger_entry import difference
from .control import Control
from .description import LAUNCH, Service
from .started_with import STARTED


def facts(control: Control, service: Service, log: Sequence[str], *, is_running: bool) -> Facts:
    """The facts about a service whose `log` has the lines since a command has started it. Links are not
    compared, since a deployment changes them before it records them.
    """
    ledgers = ledger.load_all(ledger.ROOT)
    pairs = [(one.owner, entry) for one in ledgers for entry in one.entries if entry["kind"] != "link"]
    found = [difference(owner, one["kind"], one["name"], why) for owner, one in pairs if (why := drift(one))]
    owners = {one["name"]: owner for owner, one in pairs if one["kind"] == "service"}
    return Facts(
        host=socket.gethostname(),
        error=own_error(log),
        differences=of_service(found, service.name, owners, owners.get(service.name, "").partition("-")[2]),
        access=tried(service, control.kind, log, ledgers, is_running=is_running),
        more=control.log_command(service),
    )


def tried(
    service: Service,
    supervisor: str,
    log: Sequence[str],
    ledgers: Sequence[Ledger],
    *,
    is_running: bool,
    since: float = 0,
) -> Access:
    """Try as a service's account what it needs, and what the error in its `log` names. Nothing is changed.

    `since` is the start of its running process, if that is known.
    """
    user, found = layout.user_here(service.user or "root"), no_access()
    entries = next((one.entries for one in ledgers if one.find("service", service.name)), [])
    record = files.status(STARTED / f"{service.name}.json")
    for entry in (one for one in entries if one["kind"] == "service" and one["name"] == service.name):
        found["drop_ins"] += drop_ins.obstacles(entry, entries, record.st_mtime if record else 0.0, since)
    try:
        own = [*_needs(service, user, entries, supervisor)]
        own += [_connection(service.ready.tcp)] if is_running and service.ready.tcp else []
        error = own_error(log)
        named = [*needs.named(error, service.working_dir), *needs.implied(log)]
        found["obstacles"] = access.obstacles(user, [*dict.fromkeys([*own, *named])], ledgers)
        known = {one["command"] for one in found["obstacles"]}
        lost = filter(None, map(of_package, needs.missing(error)))
        found["obstacles"] += [one for one in lost if one["command"] not in known]
    except KeyError:
        found["untried"] = f"the permissions of `{user}`, since this host has no such account"
    except OSError as error:
        found["untried"] = f"the permissions of `{user}`: {error}"
    return found


def _needs(service: Service, user: str, entries: Sequence[Entry], supervisor: str) -> Iterator[Need]:
    """The needs of a service that runs as `user`; `entries` are those of its role's ledger."""
    is_packaged = bool(service.unit if supervisor == "systemd" else service.formula)
    started = [*([LAUNCH] if service.wait_for or not is_packaged else []), *service.command[:1]]
    for program in started:
        # launchd hands libexec/launch to Python.
        yield Need(READ if program == LAUNCH and supervisor == "launchd" else RUN, program)
        yield from (Need(RUN, path) for path in _interpreter(program))
    yield Need(ENTER, service.working_dir)
    # systemd reads the variables as root.
    variables = [service.environment_file] if service.environment_file and supervisor != "systemd" else []
    for path in (
        *needs.SYSTEM,
        *variables,
        *service.watch,
        *(word for word in service.command[1:] if word[:1] == "/"),
    ):
        if os.path.isfile(path):  # noqa: PTH113 - Path.is_file raises in a closed folder
            yield Need(RUN if path in service.command and Path(path).stat().st_mode & 0o100 else READ, path)
    for entry in (one for one in entries if one["kind"] in ("directory", "tree")):
        with suppress(OSError):
            is_own = Path(entry["name"]).stat().st_uid == pwd.getpwnam(user).pw_uid
            if is_own and Path(entry["name"]).stat().st_mode & 0o200:
                yield from (Need(WRITE, entry["name"]), Need(KEEP, entry["name"]))
    yield Need(RESOLVE, "localhost")
    yield from (_connection(address) for address in service.wait_for)


def _connection(address: str) -> Need:
    """The need to connect to `host:port`, where an address of IPv6 is in brackets."""
    return Need(CONNECT, re.sub(r"[][]", "", address))


def _interpreter(program: str) -> list[str]:
    """The program in the first line of a script; [] for any other file."""
    with suppress(OSError), Path(program).open("rb") as stream:
        return [os.fsdecode(found) for found in re.findall(rb"^#! ?(/\S+)", stream.read(200))]
    return []
