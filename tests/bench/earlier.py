"""Lets a benchmark measure an earlier commit beside the working tree, in the same run."""

from __future__ import annotations

import subprocess
import tempfile

from tests.support.checkout import COMMIT, REPOSITORY
from tests.support.hosts import Host


def check_out(commit: str, host: Host, clone: str, user: str = "root") -> None:
    """Replace the files of a clone in `host` by those of `commit`; "" leaves them."""
    if not commit:
        return
    with tempfile.TemporaryFile() as archive:
        subprocess.run(["git", "archive", commit], cwd=REPOSITORY, stdout=archive, check=True)
        archive.seek(0)
        host.run(f"git rm -rq . && tar -x --no-same-owner && {COMMIT}", stdin=archive, cwd=clone, user=user)
