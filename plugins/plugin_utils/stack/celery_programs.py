"""What an entry of `stack_programs` is: a program beside the workers, its processes and their services."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ...module_utils.services.site import OF_RELEASE, SERVERS
from ..schema.stack_types import Program
from ..schema.workers import PROGRAM
from ..server_settings import with_port
from .celery_settings import STOPPING
from .celery_workers import memory_limit

# The group whose hosts run the programs; those of `workers` in an inventory without it.
GROUP = "programs"
# What a command may name. Other variables stay as they are, so that no secret gets into a command line.
PLACES = "PORT|BIND|ADDRESS|SOCKET"
NAMED = re.compile(rf"\$(?:\{{({PLACES})\}}|({PLACES})\b)")
EVERYWHERE = ("0.0.0.0", "::")
# Seconds for a program that listens to end its requests. Another one may be in the midst of a long task.
REQUESTS = 30


class Process(NamedTuple):
    """One of a program's processes: its service, and its port or 0."""

    service: str
    port: int


def processes(program: Program, app: str = "") -> list[Process]:
    """The processes of a program, one for each of its `replicas`, whose ports count up."""
    first = "-".join(part for part in ("stack-program", app, str(program["name"])) if part)
    port = int(program.get("port") or 0)
    return [
        Process(first if number == 0 else f"{first}-{number + 1}", port and port + number)
        for number in range(int(program.get("replicas") or PROGRAM["replicas"].default))
    ]


def is_here(program: Program, host: str, groups: Mapping[str, Iterable[str]]) -> bool:
    """Whether `host` runs a program: it is among the program's `hosts`, by name or by one of the inventory's
    `groups`. Without `hosts` the group for programs counts, or else `workers`.
    """
    wanted = program.get("hosts") or [GROUP if groups.get(GROUP) else "workers"]
    return any(host == name or host in groups.get(name, ()) for name in wanted)


def words(program: Program) -> list[str]:
    """The command of a program as a list."""
    command = program["command"]
    return shlex.split(command) if isinstance(command, str) else [str(word) for word in command]


def listening_variables(program: Program, process: Process, bind: str, run: str) -> dict[str, str]:
    """Return where a program's process listens, as the values of $PORT, $BIND, $ADDRESS or $SOCKET for its
    command; {} if it does not listen.
    """
    if program.get("socket"):
        path = f"{run}/{process.service}/socket"
        return {"SOCKET": path, "ADDRESS": f"unix:{path}"}
    if not process.port:
        return {}
    bind = bind or "0.0.0.0"
    return {"PORT": str(process.port), "BIND": bind, "ADDRESS": with_port(bind, process.port)}


def with_options(given: Sequence[str], names: Iterable[str]) -> list[str]:
    """Add options such as `--bind=$ADDRESS` to a command that starts a known web server, unless it already
    says where to listen. `names` are the placeholders that have a value.
    """
    # Also behind `python -m`, or a program that measures it.
    start = next((at for at, word in enumerate(given, 1) if Path(word).name in SERVERS), 0)
    if not start or not names:
        return list(given)
    options, others = SERVERS[Path(given[start - 1]).name], given[start:]
    fitting = [option for option in options if any(option.endswith(f"=${name}") for name in names)]
    # Another option says where it listens, such as the short form.
    if any(
        word.startswith(tuple(_option(option) for option in options if option not in fitting))
        for word in others
    ):
        return list(given)
    added = [option for option in fitting if _option(option) not in map(_option, others)]
    return [*given[:start], *added, *others]


def _option(word: str) -> str:
    return word.partition("=")[0]


def celery_program_services(
    programs: Sequence[Program],
    common: Mapping[str, object],
    launcher: Sequence[str],
    *,
    app: str,
    bind: str,
    run: str,
    longest_task: int,
) -> list[dict[str, Any]]:
    """Return the services of programs, named stack-program-<name>, or stack-program-<app>-<name>.

    Each has the keys of `common`, and a command that begins with `launcher`.
    """
    return [
        {
            **common,
            "name": process.service,
            "description": f"Program {program['name']} beside the workers",
            "command": [*launcher, *_launch_arguments(program, listens)],
            "stop_timeout": (REQUESTS if listens else longest_task) + STOPPING,
            "memory_limit": memory_limit(program),
            # A site can say that its broker is gone; a consumer would only end again and again.
            "wait_for": [] if listens else common["wait_for"],
            "runtime_dirs": [process.service] if "SOCKET" in listens else [],
            "ready": _ready(program, listens),
        }
        for program in programs
        for process in processes(program, app)
        for listens in [listening_variables(program, process, bind, run)]
    ]


def _launch_arguments(program: Program, listens: Mapping[str, str]) -> list[str]:
    """Return the arguments of the script `launch` for a program's process: the variables in `listens`, such
    as PORT, and the program's command with their values filled in.
    """
    # Everybody may have another meaning for `ADDRESS`.
    variables = [f"{name}={value}" for name, value in listens.items() if name != "ADDRESS"]
    command = [
        NAMED.sub(lambda found: listens.get(found[1] or found[2], found[0]), word)
        for word in with_options(words(program), listens)
    ]
    options = [word for variable in variables for word in ("--set", variable)]
    return [*options, "--program", str(program["name"]), "--", *command]


def _ready(program: Program, listens: Mapping[str, str]) -> dict[str, str]:
    """Return the readiness check of a program's process: a request for its `health` page, or else a test of
    its port or socket; {} if it does not listen.
    """
    if not listens:
        return {}
    address = listens["ADDRESS"]
    if listens.get("BIND") in EVERYWHERE:
        address = f"127.0.0.1:{listens['PORT']}"
    if program.get("health"):
        url = f"http://{address}{':' if 'SOCKET' in listens else ''}{program['health']}"
        return {"http": url, "domain": program.get("domain") or OF_RELEASE}
    return {"file": listens["SOCKET"]} if "SOCKET" in listens else {"tcp": address}
