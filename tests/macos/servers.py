"""RabbitMQ, Erlang and Redis from conda-forge: Homebrew's versions are newer than Debian's."""

from __future__ import annotations

import fcntl
import functools
import shutil
import subprocess
import tempfile
from pathlib import Path

PACKAGES = ("rabbitmq-server>=4.2", "redis-server>=8.8")
# The packages have this path in their scripts, so a test host mounts it at the same path.
FOLDER = Path(tempfile.gettempdir()) / "rabbitry-macos-servers"
COMPLETE = FOLDER / "complete"
SECONDS = 900


@functools.cache
def why_not() -> str:
    """Install the servers into FOLDER, once for all runs; "" when they are there, else the reason."""
    micromamba = shutil.which("micromamba")
    if not micromamba:
        return "micromamba is not installed"
    with FOLDER.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if COMPLETE.exists() and COMPLETE.read_text() == str(PACKAGES):
            return ""
        shutil.rmtree(FOLDER, ignore_errors=True)
        options = ["--yes", "--quiet", "--override-channels", "--channel=conda-forge", f"--prefix={FOLDER}"]
        done = subprocess.run(
            [micromamba, "create", *options, *PACKAGES],
            capture_output=True,
            text=True,
            timeout=SECONDS,
            umask=0o022,
        )
        if done.returncode:
            return f"micromamba cannot install {' '.join(PACKAGES)}: {' '.join(done.stderr.split())[-200:]}"
        COMPLETE.write_text(str(PACKAGES))
    return ""
