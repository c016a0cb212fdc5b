"""Finds out which Celery an application requires, by asking uv where its own files do not say."""

from __future__ import annotations

import hashlib

from ...module_utils.host import files
from ...module_utils.virtualenv import requirements
from ..stack.celery_versions import LEADING, required_versions
from .commands import Tools
from .error import CommandError
from .lock import Packages

COMPILE = ("pip", "compile", "--quiet", "--no-header", "--no-annotate", "--only-binary=:all:")


def versions(packages: Packages, package: str, tools: Tools) -> dict[str, str]:
    """The versions of Celery, kombu and redis-py that an application requires, as far as it decides them.

    `package` is its wheel, or a requirement such as `shop==1.4.2`: uv resolves what it depends on.
    """
    found = required_versions(packages.lock or packages.wanted) | dict(packages.pins)
    if package and not packages.lock and found.keys().isdisjoint(("celery", "kombu")):
        found = _resolve_versions(f"{package}\n", tools) | found
    return {name: found[name] for name in LEADING if name in found}


def _resolve_versions(requirement: str, tools: Tools) -> dict[str, str]:
    """{package: version} as uv resolves the requirement, cached; {} when uv fails."""
    with tools.locked("versions") as folder:
        cached = folder / f"{hashlib.sha256(requirement.encode()).hexdigest()[:32]}.txt"
        if not cached.exists():
            input_file = cached.with_suffix(".in")
            input_file.write_text(requirement, encoding="utf-8")
            try:
                files.write(cached, tools.uv(*COMPILE, str(input_file)).encode(), 0o600)
            except CommandError:
                return {}
            finally:
                input_file.unlink()
        lines = requirements.lines(cached.read_text(encoding="utf-8"))
    return {line.name: line.version for line in lines if line.version}
