"""Reads and writes a file with one Erlang list of names, such as RabbitMQ's `enabled_plugins`."""

from __future__ import annotations

import re

from ..host import files
from ..records.ledger import Entry

LIST = re.compile(r"\s*\[([\w\s,']*)\]\s*\.\s*")


def names(text: str) -> set[str]:
    """The names in the list; none if the text is anything else."""
    listed = LIST.fullmatch(re.sub(r"%.*", "", text))
    return set(re.findall(r"\w+", listed[1])) if listed else set()


def with_added(declared: str, present: bytes, entry: Entry) -> str:
    """The `declared` text, with the names that somebody has added to the `present` file of a ledger entry."""
    found = names(present.decode(errors="replace"))
    # Earlier releases have recorded no names, and have written only declared ones.
    before = entry.get("listed", found if files.digest(present) == entry["sha256"] else ())
    if not (added := found - {*before} - names(declared)):
        return declared
    return f"[{','.join(sorted(added | names(declared)))}].\n"
