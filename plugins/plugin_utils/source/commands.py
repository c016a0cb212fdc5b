"""Runs git and uv on the controller, without secrets on command lines or in error messages."""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.host import downloads
from ...module_utils.messages.masking import masked
from ...module_utils.virtualenv.uv import CROSS
from ..locked_folder import locked
from .error import CommandError

DEADLINE = 600


@dataclass(frozen=True)
class Tools:
    """Runs git and uv with one cache directory and one package index, whose address may have a password.

    `run` identifies the run of Ansible, during which a git ref is looked up once for all hosts; with "" it
    is looked up every time.
    """

    cache: Path
    index: str = ""
    environment: Mapping[str, str] = field(default_factory=downloads.for_python_packages)
    run: str = ""

    def uv(self, *words: str, cwd: Path = Path("/")) -> str:
        """Run uv with this machine's Python, certificates and package index; returns its output."""
        return run([program("uv"), *words], self.uv_environment(), cwd, [self.index])

    def uv_environment(self) -> dict[str, str]:
        """Return the environment in which uv runs: the caller's variables, with pip's index and certificates,
        and with Python downloads turned off.
        """
        variables = dict(self.environment)
        for name in ("VIRTUAL_ENV", "PYTHONPATH", "PYTHONHOME", "UV_PROJECT_ENVIRONMENT"):
            variables.pop(name, None)
        variables |= downloads.FOR_UV
        index = self.index or variables.get("UV_DEFAULT_INDEX") or variables.get("PIP_INDEX_URL")
        variables |= {"UV_DEFAULT_INDEX": index} if index else {}
        if variables.get("PIP_CERT") and not variables.get("SSL_CERT_FILE"):
            variables["SSL_CERT_FILE"] = variables["PIP_CERT"]
        # Build tools that compute a version from git's history must not write to the repository.
        return variables | {"GIT_OPTIONAL_LOCKS": "0"}

    def locked(self, name: str) -> AbstractContextManager[Path]:
        """Return a context manager that locks the cache's directory `name` against other hosts' tasks and
        other runs.
        """
        self.cache.mkdir(mode=0o700, parents=True, exist_ok=True)
        return locked(self.cache / name)


def program(name: str) -> str:
    """Return a program's path: beside this Python, where `inv` installs it, or else on PATH. Raises
    CommandError if it is in neither place.
    """
    installed = Path(sys.executable).with_name(name)
    path = str(installed) if os.access(installed, os.X_OK) else shutil.which(name)
    if not path:
        hint = f"{shlex.quote(sys.executable)} -m pip install uv" if name == "uv" else f"command -v {name}"
        raise CommandError(f"`{name}` is not on the machine that runs Ansible", hint)
    return path


def run(
    command: Sequence[str], environment: Mapping[str, str], cwd: Path, secrets: Sequence[str] = ()
) -> str:
    """Run a program and return its output. If it fails, raise CommandError with its error message, in which
    `secrets` are masked.
    """
    name = f"{Path(command[0]).name} {command[1] if len(command) > 1 else ''}".strip()
    try:
        result = subprocess.run(
            command,
            env=dict(environment),
            cwd=cwd,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=DEADLINE,
            check=False,
        )
    except subprocess.TimeoutExpired as error:
        raise CommandError(f"`{name}` did not finish within {DEADLINE} s") from error
    except OSError as error:
        raise CommandError(f"`{command[0]}` cannot be run: {error.strerror}") from error
    if result.returncode:
        lines = [line.rstrip() for line in (result.stdout + result.stderr).splitlines() if line.strip()]
        lines = masked(lines, [secret for secret in secrets if secret])
        beginnings = ("fatal", "error", CROSS)
        message = next(
            (line.strip(f"{CROSS} ") for line in lines if line.strip().lower().startswith(beginnings)), ""
        )
        message = message or (lines[-1].strip() if lines else f"status {result.returncode}")
        raise CommandError(f"`{name}` failed: {message}", log=lines[-20:])
    return result.stdout
