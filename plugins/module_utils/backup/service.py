"""The service `stack-backup`: writes a backup once a day, and deletes old ones.

Arguments: the file with its settings, and `now` to make one backup and end.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from ..host import programs, trees
from ..messages.errors import HintedError
from ..network import tls
from ..packing import pack
from ..rabbitmq.management_api import Management
from ..releases import user_command
from . import age, archive, beat_history, controller_copy, folder, listing, redis_keys, writer
from .folder import NOT_BACKED_UP
from .listing import suffix
from .owner import Owner
from .shapes import Settings

# The clock may be set while the program waits.
PAUSE = 30.0
# `./inv restore` leaves this file in the service's directory, to ask for a backup of what it has restored.
RESTORED = "restored"
# The user's command may hold a token, so it is on no command line.
SHELL = 'eval "unset RABBITRY_COMMAND; $RABBITRY_COMMAND"'


class NotTaken(Exception):
    """Raised when the user's `stack_backup.command` fails to copy a backup elsewhere."""


class Incomplete(Exception):
    """A backup was written, but lacks a part; the message says which."""


FAULTS = (NotTaken, Incomplete, *writer.FAULTS)


def newest(settings: Settings) -> tuple[datetime, Path] | None:
    """The time and the directory of this host's newest backup; None if it has none."""
    directory = Path(settings["directory"])
    for moment in archive.times(directory, suffix(settings))[:1]:
        return moment, directory / f"{moment.strftime(archive.NAME)}{suffix(settings)}"
    return None


def has_content(settings: Settings) -> bool:
    """Whether there is anything to save: the servers, or a file in a data directory."""
    return not settings.get("only_data") or bool(_directories(settings, "data"))


def back_up(settings: Settings, now: datetime, reason: str = archive.BY_HAND) -> None:
    """Write a backup and delete old ones, always keeping the newest complete one. Raises one of FAULTS."""
    directory, recipient = Path(settings["directory"]), _recipient(settings)
    for left in directory.glob("????????-??????.part"):  # of version 1.0.0
        trees.delete(left)
    sources, inventory = _sources(settings), settings["inventory"]
    if copy := _controller_copy(settings):
        sources.controller, sources.is_controller_encrypted, inventory = copy.encrypted, True, copy.inventory
    hosts = settings["app_hosts"], settings["host"], settings["only_data"]
    owners = [Owner(**owner) for owner in settings.get("owners", ())]
    origin = writer.Origin(settings["env"], inventory, "hosts", reason, *hosts, owners)
    place = archive.free_place(directory, now, suffix(settings))
    manifest = writer.write(
        place, origin, sources, age.Program(recipient, settings["salt"]) if recipient else None
    )
    print(
        f"backup: {place} with {manifest['keys']} keys of Redis", *manifest["remarks"], sep="\n", flush=True
    )
    times = archive.times(directory, suffix(settings))
    places = {moment: directory / f"{moment.strftime(archive.NAME)}{suffix(settings)}" for moment in times}
    whole = next((moment for moment in times if _is_whole(places[moment])), None)
    for old in set(backups_to_delete(times, settings["keep"])) - {whole}:
        trees.delete(places[old])
    if reason == archive.AFTER_RESTORE:
        Path(settings["state"], "backup", RESTORED).unlink(missing_ok=True)
    if lacking := folder.file_remarks(manifest["remarks"]):
        take_away(settings)
        raise Incomplete(f"{place} is incomplete: {'; '.join(lacking)}")


def _is_whole(place: Path) -> bool:
    described = listing.read_backup(place)
    return described is not None and not folder.file_remarks(described["manifest"].get("remarks", ()))


def _recipient(settings: Settings) -> str:
    return Path(settings["key_file"]).read_text(encoding="utf-8").strip() if settings["key_file"] else ""


def _controller_copy(settings: Settings) -> controller_copy.Copy | None:
    if settings["only_data"]:
        return None
    return controller_copy.read(Path(settings["state"], "backup"), _recipient(settings))


def _sources(settings: Settings) -> writer.Sources:
    sources = writer.Sources()
    broker, redis = settings["broker"], settings["redis"]
    if not settings["only_data"]:
        context = tls.context() if redis["tls"] else None
        nodes = [redis_keys.Node(host, redis["port"], context) for host in redis["hosts"]]
        sources.redis = redis_keys.Redis(nodes, redis["password"], without=redis["without"])
        if broker["url"]:
            sources.broker = Management(broker["url"], broker["username"], broker["password"])
    sources.history = _history(settings, sources.remarks)
    sources.data = [
        writer.Data(settings["host"], name, _tar_chunks(path, sources.remarks))
        for name, path in _directories(settings, "data").items()
    ]
    return sources


def _directories(settings: Settings, kind: str) -> dict[str, Path]:
    """The `data` or `beat` directory (as `kind` says) of each application, by name, unless it is empty."""
    paths = {
        name: Path(folder.of_application(settings["state"], kind, name, home))
        for name, home in settings["applications"].items()
    }
    return {name: path for name, path in paths.items() if path.is_dir() and any(path.iterdir())}


def _tar_chunks(path: Path, remarks: list[str]) -> Iterator[bytes]:
    """Yield a tar archive of a directory in chunks, packed by a subprocess that runs as its owner."""
    command = [sys.executable, "-IS", "-c", *pack.program(folder), "pack", str(path)]
    with tempfile.TemporaryFile() as errors:
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=errors) as process:
            assert process.stdout is not None
            yield from archive.chunks_of(process.stdout)
        errors.seek(0)
        lines = errors.read().decode(errors="replace").splitlines()
    if process.returncode:
        raise OSError(f"`{path}` cannot be read: {lines[-1] if lines else process.returncode}")
    remarks += lines


def _history(settings: Settings, remarks: list[str]) -> writer.History:
    """When each application's beat on this host last sent each schedule entry. A schedule that cannot be read
    adds a sentence to `remarks`.
    """
    history = {}
    for name, path in _directories(settings, "beat").items():
        home = settings["applications"][name]
        try:
            # Without a service of the application on this host, the folder is that of an earlier beat.
            if user := user_command.service(home).get("user"):
                history[name] = json.loads(beat_history.run(home, str(path), user))
        except (OSError, ValueError, HintedError) as error:
            remarks.append(f"{NOT_BACKED_UP}: the last runs of the schedule of `{name}`: {error}")
    return history


def take_away(settings: Settings) -> None:
    """Run the user's `stack_backup.command`, which copies the newest backup elsewhere, unless it has done so
    already. Raises NotTaken if the command fails.
    """
    directory, last = Path(settings["directory"]), newest(settings)
    if not settings["command"] or not last or last[1].name in listing.copied_backups(directory):
        return
    place, environment = last[1], {**programs.environment(), "RABBITRY_COMMAND": settings["command"]}
    done = subprocess.run(["/bin/sh", "-c", SHELL, "sh", str(place)], env=environment, check=False)
    if done.returncode:
        (directory / listing.FAILED).write_text(str(done.returncode), encoding="utf-8")
        raise NotTaken(
            f"{place} is only on this host: `stack_backup.command` exited with status {done.returncode}"
        )
    names = [name for name in listing.copied_backups(directory) if (directory / name).exists()]
    (directory / listing.TAKEN).write_text("\n".join([*names, place.name]), encoding="utf-8")
    (directory / listing.FAILED).unlink(missing_ok=True)


def backups_to_delete(times: list[datetime], keep: Mapping[str, int]) -> list[datetime]:
    """The times of the backups to delete. For as many of the last days, weeks and months as `keep` says, the
    newest backup of each stays.

    So does the first one of the newest day: a backup after a mishap must not push out last night's.
    """
    kinds: dict[str, Callable[[datetime], Any]] = {
        "days": datetime.date,
        "weeks": lambda moment: moment.isocalendar()[:2],
        "months": lambda moment: (moment.year, moment.month),
    }
    kept = {*times[:1], *[moment for moment in times if moment.date() == times[0].date()][-1:]}
    for name, period in kinds.items():
        latest: dict[Any, datetime] = {}
        for moment in times:
            latest.setdefault(period(moment), moment)
        kept |= set(list(latest.values())[: keep[name]])
    return [moment for moment in times if moment not in kept]


def next_backup_time(at: str, last: datetime | None, now: datetime) -> datetime:
    """When the next daily backup is due, given the time of day `at` and the time of the `last` backup. If a
    backup was missed, the result is in the past.
    """
    hour, minute = map(int, at.split(":"))
    today = now.replace(hour=hour, minute=minute, second=0, microsecond=0)
    before = today if today <= now else today - timedelta(days=1)
    return before if last is None or last < before else before + timedelta(days=1)


def reason_now(settings: Settings, set_up: datetime, now: datetime) -> str:
    """The reason for making a backup now, such as the daily one being due; "" if none is needed. `set_up` is
    the time at which `up` wrote the settings.
    """
    last = newest(settings)
    if not has_content(settings):
        return ""
    if Path(settings["state"], "backup", RESTORED).exists():
        return archive.AFTER_RESTORE
    if next_backup_time(settings["at"], last[0] if last else None, now) <= now:
        return archive.DAILY if next_backup_time(settings["at"], None, now) > set_up else archive.AFTER_UP
    described = listing.read_backup(last[1]) if last else None
    if described is None:
        return ""
    # The newest backup must open with today's key, and be enough for a new controller.
    manifest = described["manifest"]
    has_other_key = manifest.get("key", "") != age.fingerprint(_recipient(settings))
    lacks_inventory = _controller_copy(settings) and archive.CONTROLLER not in manifest.get("files", ())
    return archive.AFTER_UP if has_other_key or lacks_inventory else ""


def main(path: str, word: str = "") -> None:
    """Run the backup service with the settings file at `path`: make a backup each day until stopped, or, if
    any `word` is given, a single one now.

    It ends with a failed backup, so that the host's supervisor shows the failure and starts it again.
    """
    os.umask(0o077)
    settings = json.loads(Path(path).read_text(encoding="utf-8"))
    set_up = datetime.fromtimestamp(Path(path).stat().st_mtime)
    try:
        while not word:
            if reason := reason_now(settings, set_up, datetime.now()):
                back_up(settings, datetime.now(), reason)
            take_away(settings)
            time.sleep(PAUSE)
        back_up(settings, datetime.now())
        take_away(settings)
    except FAULTS as error:
        sys.exit(f"backup failed: {error}")


if __name__ == "__main__":
    main(*sys.argv[1:])
