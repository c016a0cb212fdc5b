"""Restarts services in containers when their code changes, for `up --watch`."""

from __future__ import annotations

import os
import time
from collections.abc import Mapping
from pathlib import Path

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some

from rabbitry import report
from rabbitry.containers import docker
from rabbitry.stack.environment import Environment

PAUSE = 0.5
# Files and folders that editors and tools write beside the code.
IGNORED = {".git", "__pycache__", ".venv", "venv", ".mypy_cache", ".ruff_cache", ".pytest_cache"}
SUFFIXES = (".pyc", ".swp", "~", ".tmp")
# The end of the volume with which the action `containment` mounts an application's source.
MOUNTED = "/current:ro"

FileStates = dict[Path, tuple[int, int]]


def restart_on_change(environment: Environment) -> None:
    """Restart the services whose code changes, until the user presses Ctrl-C; the stack keeps running."""
    watched = sources(environment)
    for path, services in watched.items():
        report.line(f"watching {path} for {', '.join(services)}; Ctrl-C stops watching, not the stack")
    before = {path: file_states(path) for path in watched}
    while True:
        time.sleep(PAUSE)
        for path, services in watched.items():
            now = file_states(path)
            if changed := changed_files(before[path], now):
                files = some((str(file.relative_to(path)) for file in changed), 1)
                report.line(f"{files}: restarting {', '.join(services)}")
                for service in services:
                    docker.restart(environment, service)
                before[path] = now


def sources(environment: Environment) -> dict[Path, list[str]]:
    """Return the source directories that are mounted into containers, each with the services that run it."""
    path = environment.state / "compose" / "programs.yaml"
    services = yaml.safe_load(path.read_text(encoding="utf-8"))["services"]
    directories: dict[Path, list[str]] = {}
    for name, service in services.items():
        for mount in service["volumes"]:
            if mount.endswith(MOUNTED) and "profiles" not in service:
                directories.setdefault(Path(mount.split(":")[0]), []).append(name)
    return directories


def file_states(root: Path) -> FileStates:
    """Return the modification time and size of each file below `root`, for noticing changes."""
    files: FileStates = {}
    # Path.walk needs Python 3.12.
    for folder, folders, names in os.walk(root):
        folders[:] = [name for name in folders if name not in IGNORED]
        for path in (Path(folder, name) for name in names if not name.endswith(SUFFIXES)):
            try:
                status = path.stat()
            except OSError:  # the file was removed
                continue
            files[path] = status.st_mtime_ns, status.st_size
    return files


def changed_files(before: Mapping[Path, tuple[int, int]], now: Mapping[Path, tuple[int, int]]) -> list[Path]:
    """The files that were added, removed or changed."""
    return sorted(path for path in before.keys() | now.keys() if before.get(path) != now.get(path))
