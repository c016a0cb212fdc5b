"""Watches folders of this machine."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from rabbitry.errors import StackError

# Milliseconds after which `below` yields without a change.
TICK = 200


def below(*folders: Path) -> Iterator[list[tuple[Path, bool]]]:
    """Yield (path, whether it is new) for what has changed below the folders, or [] after TICK milliseconds.

    Raises StackError if the system refuses to watch them.
    """
    import watchfiles

    try:
        for changed in watchfiles.watch(
            *folders,
            watch_filter=None,
            rust_timeout=TICK,
            yield_on_timeout=True,
            ignore_permission_denied=True,
        ):
            yield [(Path(path), change == watchfiles.Change.added) for change, path in changed]
    except OSError as error:
        # Linux limits the folders that a user may watch, and a project may have more.
        hint = "export WATCHFILES_FORCE_POLLING=1   # then type the command again"
        raise StackError(f"`{folders[0]}` cannot be watched: {error}", hint) from error
