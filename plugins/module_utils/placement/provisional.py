"""Puts a file back if the step that tries its new content fails.

An application's environment file is written before its release is built and imported. After a failure, a
reboot would start the earlier release with variables that it was never imported with.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from ..host import files
from ..host.accounts import name_of_id
from ..messages.errors import HintedError
from ..records.ledger import Ledger
from .arguments import File
from .place import Placement

# Below an application's directory, among the records of its releases.
RECORD = "repair/replaced-file.json"


def remember(home: str, item: File) -> None:
    """Save the file that `item` is about to replace, if the application at `home` has a release."""
    forget(home)
    path, record = Path(item["path"]), Path(home, RECORD)
    before = files.read(path)
    if (
        before
        and before != item["content"].encode()
        and record.parent.is_dir()
        and Path(home, "current").exists()
    ):
        group = name_of_id("group", path.stat().st_gid)
        earlier = {**item, "content": before.decode(errors="replace"), "group": group}
        saved = {"earlier": earlier, "later": files.digest(item["content"].encode())}
        files.write(record, json.dumps(saved).encode(), 0o600)


def forget(home: str) -> None:
    """Let the new content stay."""
    Path(home, RECORD).unlink(missing_ok=True)


@contextmanager
def undone_by_failure(home: str, owner: str, *, check: bool) -> Iterator[None]:
    """A block after whose failure the saved file is back, also in the ledger `owner`."""
    try:
        yield
    except (HintedError, OSError):
        # The first error is the one to report.
        with suppress(HintedError, OSError, ValueError):
            saved = json.loads(Path(home, RECORD).read_bytes())
            if not check and files.digest(Path(saved["earlier"]["path"]).read_bytes()) == saved["later"]:
                placement = Placement(Ledger(owner))
                placement.file(saved["earlier"], secret=True)
                placement.ledger.save()
                forget(home)
        raise
