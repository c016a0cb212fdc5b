"""What `destroy` does for a project on found servers: it forgets the project, and touches no server."""

from __future__ import annotations

import shlex
from contextlib import suppress

from ansible_collections.rabbitry.stack.plugins.module_utils.host import trees

from rabbitry import report
from rabbitry.controller import programs
from rabbitry.detect import own_settings
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import StackError
from rabbitry.found.environment import FoundEnvironment, forget


def destroy(found: FoundEnvironment, *, yes: bool = False, delete_data: bool = False) -> None:
    """Forget the project after a confirmation. What it has written into `RABBITRY_DATA` stays, unless
    `delete_data` is given.
    """
    name, data = found.app(), found.records.with_name("data")
    dev_lock.refuse(found, "destroy", name)
    has_data = data.is_dir() and any(data.iterdir())
    files = ("  deleted" if delete_data else "  stays", f"the project's files in {data}")
    report.line(f"This forgets that the project `{name}` uses servers of this machine.")
    rows = [
        ("  goes", f"Rabbitry's files in {found.root}"),
        ("  stays", "the servers, with all their tasks and keys; Rabbitry's own keys expire"),
        *([files] if has_data else []),
    ]
    report.table(rows)
    if not yes and not report.confirm(f"Forget the project `{name}`?"):
        raise StackError("nothing was removed", f"{programs.typed_command()} --yes")
    if delete_data:
        try:
            trees.delete(data)
        except OSError as error:
            message = f"`{error.filename}` cannot be deleted: {error.strerror}"
            raise StackError(message, f"ls -la {shlex.quote(str(data))}") from error
    with suppress(OSError):
        forget(found, own_settings.OF_DEV)
    left = (path for path in found.root.rglob("*") if not path.is_dir() and data not in path.parents)
    if path := next(left, None):
        raise StackError(f"`{path}` cannot be deleted", f"ls -ld {shlex.quote(str(path.parent))}")
    report.line("forgotten")
