"""Puts the released code into a test host as a user's clone, and today's code in its place by `git pull`."""

from __future__ import annotations

import subprocess
import tempfile

from tests.support import repository
from tests.support.checkout import CLONE, COMMIT, ORIGIN, Checkout
from tests.support.hosts import Host

RELEASES = ("d9e2aa8", "e0bcbb60", "ae81309a", "b0148c28")
"""One release of each stored format of docs/stored-data.md, and then the last release."""


def clone_released(host: Host, commit: str) -> Checkout:
    """Clone a release's code at `CLONE` of the host; the test is skipped when the history lacks it."""
    repository.needs_history(commit)
    host.run(["mkdir", "-p", ORIGIN])
    _publish(host, ["git", "archive", commit])
    host.run(["git", "clone", "-q", f"file://{ORIGIN}", CLONE])
    return Checkout(host)


def pull_today(checkout: Checkout) -> None:
    """Put today's code in place of the released one; what the user wrote there and its state stay."""
    host = checkout.host
    host.run(["git", "rm", "-rq", "."], cwd=ORIGIN)
    names = "\0".join(map(str, repository.files()))
    _publish(host, ["tar", "--create", "--null", "--files-from=-"], names)
    host.run(["git", "pull", "-q", "--ff-only"], cwd=CLONE)


def _publish(host: Host, command: list[str], stdin: str = "") -> None:
    """Commit the files of an archive, which `command` writes to its output, where the clone comes from."""
    with tempfile.TemporaryFile() as archive:
        subprocess.run(command, cwd=repository.ROOT, input=stdin.encode(), stdout=archive, check=True)
        archive.seek(0)
        host.run(["tar", "-x", "--no-same-owner", "-C", ORIGIN], stdin=archive)
    host.run(COMMIT, cwd=ORIGIN)
