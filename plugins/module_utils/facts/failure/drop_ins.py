"""Finds the files that somebody has added to a service's unit or configuration, and may make it fail."""

from __future__ import annotations

import re
import shlex
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from ...host import files, programs
from ...host.obstacles import Obstacle
from ...records.ledger import Entry
from .own_error import SERVES

# Where `systemctl edit` and `systemctl set-property` write, with `--runtime` too.
UNIT_FOLDERS = tuple(
    Path(f"/{top}/systemd/{name}") for top in ("etc", "run") for name in ("system", "system.control")
)
# {service: what it also reads by itself in the folder of its configuration}
ALSO_READ = {"rabbitmq-server": ("conf.d/*.conf", "advanced.config")}
SECONDS = 3
INHERITED = re.compile(r"(?m)^ *DefaultEnvironment.*?\b(PYTHONHOME|PYTHONPATH|LD_PRELOAD|LD_LIBRARY_PATH)=")


def unit_files(
    service: Entry, entries: Sequence[Entry], folders: Sequence[Path] = UNIT_FOLDERS
) -> list[Path]:
    """The files that change or replace the systemd unit of a service, and that no ledger entry has."""
    if service.get("supervisor") != "systemd":
        return []
    own = {*service["unit_path"], *(entry["name"] for entry in entries if entry["kind"] == "file")}
    unit = unit_of(service)
    # systemd also reads `stack-.service.d` and `stack-worker-.service.d` for `stack-worker-a.service`.
    names = [unit, *(f"{unit[: at + 1]}.service" for at, letter in enumerate(unit) if letter == "-")]
    paths = [path for folder in folders for name in names for path in sorted(folder.glob(f"{name}.d/*.conf"))]
    # A link in this place is an alias or a mask, which the service's state shows.
    paths += [path for folder in folders if (path := folder / unit).is_file() and not path.is_symlink()]
    return [path for path in paths if str(path) not in own]


def changes_unit(path: Path, service: str) -> str:
    """The sentence about a file of others that changes a service."""
    return f"`{path}` changes the service {service}, and does not come from your inventory"


def turning_off(path: Path) -> str:
    """The command after which systemd no longer reads one of the `unit_files`; the file is kept."""
    return f"{_moving(path)} && sudo systemctl daemon-reload"


def unit_of(service: Entry) -> str:
    """The name of a service's unit."""
    return (service.get("definition") or {}).get("unit") or f"{service['name']}.service"


def obstacles(
    service: Entry, entries: Sequence[Entry], was_ready: float, since: float = 0
) -> Iterator[Obstacle]:
    """The files of others that change a failing service's unit or configuration. One gets no command if the
    service has started with it: by the time at which it `was_ready` for `up`, or by the journal. Nor does
    one that is newer than its process, which has been running `since` that time.
    """
    own, is_in_journal = {entry["name"] for entry in entries}, service.get("supervisor") == "systemd"
    folders = [Path(path).parent for path in service.get("watch", [])[:1]]
    patterns = ALSO_READ.get(service["name"], ())
    settings = [
        path
        for folder in folders
        for one in patterns
        for path in sorted(folder.glob(one))
        if str(path) not in own
    ]
    name = service["name"]
    added = [(path, changes_unit(path, name), turning_off(path)) for path in unit_files(service, entries)]
    added += [(path, changes_unit(path, name), _moving(path)) for path in settings]
    for path, message, command in (*added, *(inherited() if is_in_journal else ())):
        changed = path.lstat().st_ctime
        is_harmless = was_ready > changed or 0 < since < changed
        is_harmless = is_harmless or (is_in_journal and _has_served(unit_of(service), changed))
        yield {
            "message": message,
            "command": "" if is_harmless else command,
            "remark": "or correct that file",
            "path": "",
        }


def inherited(folder: Path = UNIT_FOLDERS[0].parent) -> Iterator[tuple[Path, str, str]]:
    """(file, sentence, command) for each of systemd's settings that changes what all services load."""
    for path in (folder / "system.conf", *sorted(folder.glob("system.conf.d/*.conf"))):
        for name in INHERITED.findall(files.text_or_empty(path)):
            edit = f"sudo sed -i.bak '/^ *DefaultEnvironment.*{name}=/s/^/#/' {shlex.quote(str(path))}"
            sentence = f"`{path}` gives every service the variable `{name}`"
            yield path, sentence, f"{edit} && sudo systemctl daemon-reexec"


def _moving(path: Path) -> str:
    return f"sudo mv {shlex.quote(str(path))} {shlex.quote(f'{path}.off')}"


def _has_served(unit: str, since: float) -> bool:
    options = [f"--unit={unit}", f"--since=@{since:.3f}", f"--grep={SERVES}", "--lines=1"]
    with suppress(OSError, subprocess.TimeoutExpired):
        return bool(programs.run(["journalctl", "--quiet", *options], SECONDS).stdout)
    return False
