"""Writes, removes and checks the PATH block in a startup file of one user."""

from __future__ import annotations

import shlex
from pathlib import Path

from ..host import files
from ..host.files import Refused
from ..placement.uninstall_report import UninstallReport
from ..records.changes import Changes
from ..records.ledger import Entry
from ..records.ledger_entry import Facts
from . import user_files
from .user_files import User

BEGIN = b"# >>> rabbitry >>>"
END = b"# <<< rabbitry <<<"
# {kind: block, name: path, user, sha256: of the block, glue: newline added before it, created: the file}


def block(body: str) -> bytes:
    """Put Rabbitry's two marker lines around `body`, which makes the block for a shell startup file."""
    return BEGIN + b"\n" + body.encode() + END + b"\n"


def split(content: bytes, path: Path) -> tuple[bytes, bytes | None, bytes]:
    """Split a shell startup file into (text before Rabbitry's block, the block with its marker lines, text
    after). Without a block that is (all text, None, b"").

    Refused when the file does not have exactly one marker for the beginning and one for the end.
    """
    begins, ends, offset = [], [], 0
    for line in content.splitlines(keepends=True):
        if line.strip() == BEGIN:
            begins.append(offset)
        offset += len(line)
        if line.strip() == END:
            ends.append(offset)
    if not begins and not ends:
        return content, None, b""
    if len(begins) != 1 or len(ends) != 1 or begins[0] >= ends[0]:
        raise Refused(
            f"`{path}` has {len(begins)} times `{BEGIN.decode()}` and {len(ends)} times `{END.decode()}`: "
            "a block has each of them once, in this order; remove the other lines",
            f"grep -n rabbitry {shlex.quote(str(path))}",
        )
    return content[: begins[0]], content[begins[0] : ends[0]], content[ends[0] :]


def with_block(content: bytes, text: bytes, path: Path) -> tuple[bytes, str]:
    """Put Rabbitry's block `text` into the `content` of a shell startup file. Returns (the new content, the
    newline that was added before the block or "").

    The block replaces the old one, or else is added at the end, where a last line without a newline gets one.
    Raises Refused.
    """
    before, old, after = split(content, path)
    newline = "\n" if old is None and content and not content.endswith(b"\n") else ""
    return before + newline.encode() + text + after, newline


def without_block(content: bytes, newline: str, path: Path) -> bytes:
    """Remove Rabbitry's block from the `content` of a shell startup file, and the `newline` that was added
    before it if nothing follows. Raises Refused.
    """
    before, old, after = split(content, path)
    return before + after if old is None or after else before.removesuffix(newline.encode())


def put(
    path: Path, user: User, text: bytes, entry: Entry | None, changes: Changes, last: bool = False
) -> Facts:
    """Write Rabbitry's PATH block `text` into a user's shell startup file. Returns the facts for its new
    ledger entry; `entry` is the present one. With `last` a block that lines follow moves to the end.

    The diff shows only the block, because the rest of the file may have secrets. Raises Refused.
    """
    with user_files.rights_of(user):
        content = user_files.read(path, user)
        before, old_block, after = split(content or b"", path)
        moves = bool(last and after)
        new_content, newline = with_block(before + after if moves else content or b"", text, path)
        if old_block != text or moves:
            changes.make(
                str(path),
                _decode(old_block),
                _decode(text),
                lambda: user_files.write(path, new_content, user),
            )
    newline = entry["glue"] if entry and old_block is not None and not moves else newline
    return {"created": content is None, "user": user.name, "sha256": files.digest(text), "glue": newline}


def take(entry: Entry, changes: Changes) -> bool:
    """Remove Rabbitry's PATH block from a shell startup file, and the file too if Rabbitry created it and it
    has nothing else in it.

    Returns whether there was a block. Raises Refused.
    """
    path, user = Path(entry["name"]), User.of(entry["user"])
    if user is None or files.status(user.home) is None:
        return False
    with user_files.rights_of(user):
        content = user_files.read(path, user)
        _, old_block, _ = split(content or b"", path)
        if content is None or old_block is None:
            return False
        new_content = without_block(content, entry.get("glue", ""), path)
        if new_content or not entry["created"]:
            changes.make(str(path), _decode(old_block), "", lambda: user_files.write(path, new_content, user))
        else:
            changes.make(str(path), _decode(old_block), "", lambda: user_files.remove(path, user))
    return True


def retire(entry: Entry, report: UninstallReport, check: bool) -> None:
    """Remove the PATH block of a ledger entry at uninstallation, and add that to `report`. A file that cannot
    be changed safely is reported as kept.
    """
    try:
        if take(entry, Changes(check=check)):
            report.remove(entry)
    except Refused as refused:
        report.keep(entry, refused.message)


def drift(entry: Entry) -> str | None:
    """How the PATH block in a shell startup file differs from its ledger entry, in one sentence; None when it
    does not.
    """
    path, user = Path(entry["name"]), User.of(entry["user"])
    if user is None:
        return f"the user `{entry['user']}`, whose `{path}` has a block, is gone"
    try:
        _, present, _ = split(user_files.read_beside_threads(path, user) or b"", path)
    except Refused as refused:
        return refused.message
    if present is None:
        return f"Rabbitry's block in `{path}` is missing"
    return (
        None
        if files.digest(present) == entry["sha256"]
        else f"Rabbitry's block in `{path}` has been modified"
    )


def _decode(text: bytes | None) -> str:
    return (text or b"").decode(errors="replace")
