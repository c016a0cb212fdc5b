"""Restarts services in containers when their code changes, for `up --watch`."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some

from rabbitry import report
from rabbitry.containers import docker
from rabbitry.controller import file_changes
from rabbitry.stack.environment import Environment

# Files and folders that editors and tools write beside the code.
IGNORED = {".git", "__pycache__", ".venv", "venv", ".mypy_cache", ".ruff_cache", ".pytest_cache"}
SUFFIXES = (".pyc", ".swp", "~", ".tmp")
# The end of the volume with which the action `containment` mounts an application's source.
MOUNTED = "/current:ro"


def restart_on_change(environment: Environment) -> None:
    """Restart the services whose code changes, until the user presses Ctrl-C; the stack keeps running."""
    watched = sources(environment)
    for path, services in watched.items():
        report.line(f"watching {path} for {', '.join(services)}; Ctrl-C stops watching, not the stack")
    for changes in file_changes.below(*(path.resolve() for path in watched)):
        for folder, services in watched.items():
            if changed := code_among((path for path, _ in changes), folder.resolve()):
                report.line(f"{some(changed, 1)}: restarting {', '.join(services)}")
                for service in services:
                    docker.restart(environment, service)


def code_among(paths: Iterable[Path], folder: Path) -> list[str]:
    """The names of those `paths` that are files of `folder`, or were, and that no tool has written."""
    names = {path.relative_to(folder) for path in paths if path.is_relative_to(folder) and not path.is_dir()}
    return sorted(
        str(one) for one in names if IGNORED.isdisjoint(one.parts) and not one.name.endswith(SUFFIXES)
    )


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
