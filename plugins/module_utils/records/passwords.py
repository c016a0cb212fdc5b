"""The generated passwords of a stack, which its hosts keep for root: another checkout can take them over."""

from __future__ import annotations

import hmac
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..host import files
from . import ledger

SCHEMA = 1
# Ledgers of earlier versions take every file whose name does not begin with `seal` for an owner's.
NAME = "seal.passwords.json"


def derived(password: str, name: str) -> str:
    """The password of the application `name` for a server. It tells nothing of the stack's `password` for
    that server, and changes with it.
    """
    return hmac.new(password.encode(), name.encode(), "sha256").hexdigest()[:32]


def put(passwords: Mapping[str, Any], root: Path = ledger.ROOT) -> None:
    """Store the stack's passwords on this host, unless it has this set already. `passwords` has `set` (the
    digest of all the stack's passwords), `since`, and `files` ({path: text} for this host).
    """
    if passwords["set"] != stored_digest(root):
        content = json.dumps({"schema": SCHEMA, **passwords}) + "\n"
        files.write(root / NAME, content.encode(), 0o600)


def stored_digest(root: Path = ledger.ROOT) -> str:
    """The digest of the set of passwords that the host was given last; "" when it keeps none."""
    return str(read(files.read(root / NAME) or b"").get("set", ""))


def read(content: bytes | str) -> dict[str, Any]:
    """Parse the content of the passwords file that `put` wrote; {} if it is not such a file."""
    try:
        document = json.loads(content)
        return {**document, "files": dict(document["files"])} if document["schema"] == SCHEMA else {}
    except (ValueError, KeyError, TypeError):
        return {}
