"""Recognises signs of an intrusion, which are reported and, unlike an operator's mistakes, never repaired."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from pathlib import Path, PurePosixPath

from ...host import files
from ...placement.permission_walk import Sign
from ...records.ledger import Entry
from ...redis import persistence, settings

# Directories whose files the system runs, trusts or serves, so that intruders write there.
PLACES = (
    "/etc",
    "/root",
    "/boot",
    "/usr",
    "/bin",
    "/sbin",
    "/lib",
    "/var/spool/cron",
    "/var/www",
    "/srv/www",
)
SUSPICIOUS = re.compile(r"cron|\.ssh|www|htdocs|public_html|systemd|profile\.d", re.I)


def looks_like_intrusion(directory: str, name: str, declared: str) -> bool:
    """Whether Redis saving to the file `name` in `directory` suggests an intruder; `declared` is the data
    directory that Redis should use.
    """
    if any(PurePosixPath(directory).is_relative_to(one) for one in (declared, Path(declared).resolve())):
        return bool(name) and not name.endswith(".rdb")
    is_suspicious = any(PurePosixPath(directory).is_relative_to(place) for place in PLACES)
    is_suspicious = is_suspicious or bool(SUSPICIOUS.search(directory))
    return is_suspicious or (bool(name) and not name.endswith(".rdb"))


def of_redis(entries: Iterable[Entry], password: str = "") -> list[Sign]:
    """Signs that the Redis servers of these ledger entries write, or will write, files for an intruder.

    Checks the configuration files, and the running servers if they accept the password.
    """
    all_entries = list(entries)
    signs = []
    for server in persistence.servers(all_entries):
        paths = [Path(entry["name"]) for entry in all_entries if entry["kind"] == "file"]
        folder = Path(server.config).parent
        for path in (file for file in paths if file.suffix == ".conf" and file.parent == folder):
            configured = _read_settings(path)
            if looks_like_intrusion(
                configured.get("dir", server.data), configured.get("dbfilename", ""), server.data
            ):
                signs.append(_sign(f"`{path}` makes Redis write to", configured, server.data, str(path)))
        running = persistence.writes_to(server, password)
        if looks_like_intrusion(running.get("dir", server.data), running.get("dbfilename", ""), server.data):
            signs.append(_sign(f"Redis at {server.address} writes to", running, server.data, running["dir"]))
    return signs


def _read_settings(path: Path) -> dict[str, str]:
    try:
        content = files.read(path) or b""
    except (files.Refused, OSError):
        return {}
    directives = settings.parse(content.decode(errors="replace"))
    return {key: directives[key][0] for key in ("dir", "dbfilename") if directives.get(key)}


def _sign(subject: str, configured: Mapping[str, str], declared: str, path: str) -> Sign:
    target = PurePosixPath(configured.get("dir", declared)) / configured.get("dbfilename", "dump.rdb")
    return Sign.of(f"{subject} `{target}` instead of `{declared}`", path)
