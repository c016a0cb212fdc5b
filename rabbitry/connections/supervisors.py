"""The commands by which systemd, supervisord and launchd control services and show their logs."""

from __future__ import annotations

import shlex
from collections.abc import Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.services import log_lines

from rabbitry.errors import StackError
from rabbitry.stack.model import Host

SUPERVISORCTL = ("supervisorctl", "-c", "/etc/rabbitry/supervisord.conf")


def control(host: Host, action: str, names: Sequence[str]) -> list[str]:
    """The command that does `stop` or `restart` to services in start order; [] if there is none."""
    # supervisorctl stops one after another: those that send tasks come first.
    words = [action, *reversed(names)]
    match host.supervisor:
        case "systemd":
            return ["systemctl", *words]
        case "supervisord":
            return [*SUPERVISORCTL, *words]
        case "launchd":
            # No single command serves every kind of service, such as those of `brew services`.
            return []
    raise _unknown(host)


def logs(host: Host, names: Sequence[str], count: int, *, follow: bool = False) -> list[str]:
    """The command that prints the last log lines of services, and with `follow` also new ones."""
    match host.supervisor:
        case "systemd" if len(names) > 1 and not follow:
            # One journalctl would count the lines of all services together. The headings are those of tail.
            steps = (
                step for name in names for step in (["echo", f"==> {name} <=="], logs(host, [name], count))
            )
            return ["sh", "-c", " && ".join(map(shlex.join, steps))]
        case "systemd":
            units = log_lines.units(names)
            extra = ["--no-hostname", "--follow"] if follow else []
            return ["journalctl", "--no-pager", "--output=short-iso", f"--lines={count}", *extra, *units]
        case "supervisord" | "launchd":
            files = [f"{host.logs}/{name}.log" for name in names]
            return ["tail", "-n", str(count), *(["-F"] if follow else []), "--", *files]
    raise _unknown(host)


def _unknown(host: Host) -> StackError:
    return StackError(f"unknown supervisor `{host.supervisor}` in the model", "./inv describe")
