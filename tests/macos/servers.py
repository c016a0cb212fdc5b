"""RabbitMQ, Erlang and Redis from conda-forge: Homebrew's versions are newer than Debian's."""

from __future__ import annotations

import fcntl
import functools
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

PACKAGES = ("rabbitmq-server>=4.2", "redis-server>=8.8")
SECONDS = 900


def folder(packages: tuple[str, ...] = PACKAGES) -> Path:
    """Where the packages are installed. Their scripts have this path, so a test host mounts it there too."""
    return Path(tempfile.gettempdir(), "rabbitry-" + re.sub(r"\W+", "-", " ".join(packages)))


@functools.cache
def why_not(packages: tuple[str, ...] = PACKAGES) -> str:
    """Install the servers into their folder, once for all runs; "" when they are there, else the reason."""
    micromamba = shutil.which("micromamba")
    if not micromamba:
        return "micromamba is not installed"
    prefix = folder(packages)
    complete = prefix / "complete"
    with prefix.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if complete.exists():
            return ""
        shutil.rmtree(prefix, ignore_errors=True)
        options = ["--yes", "--quiet", "--override-channels", "--channel=conda-forge", f"--prefix={prefix}"]
        done = subprocess.run(
            [micromamba, "create", *options, *packages],
            capture_output=True,
            text=True,
            timeout=SECONDS,
            umask=0o022,
        )
        if done.returncode:
            return f"micromamba cannot install {' '.join(packages)}: {' '.join(done.stderr.split())[-200:]}"
        complete.touch()
    return ""
