"""Keeps an encrypted copy of the controller's inventory and passwords on a host, for its daily backups."""

from __future__ import annotations

import base64
import hashlib
import json
import tempfile
from dataclasses import dataclass
from pathlib import Path

from ..host import files
from . import age

NAME = "inventory.json"


@dataclass(frozen=True)
class Copy:
    """An encrypted copy of the controller's inventory and passwords. `inventory` is the inventory's path in
    the folder of Rabbitry, and `digest` a digest of the files.
    """

    encrypted: bytes
    inventory: str
    digest: str


def read(folder: Path, recipient: str) -> Copy | None:
    """The copy of the controller's files in `folder`; None if there is none for the public key
    `recipient`.
    """
    try:
        stored = json.loads((folder / NAME).read_bytes())
        if stored["key"] != age.fingerprint(recipient):
            return None
        return Copy(base64.b64decode(stored["encrypted"]), stored["inventory"], stored["digest"])
    except (OSError, ValueError, KeyError, TypeError):
        return None


def keep(folder: Path, content: str, recipient: str, *, check: bool = False) -> bool:
    """Encrypt and store the controller's inventory and passwords; returns whether the stored copy changes.
    `content` is the JSON of the filter `controller_files`.

    Raises CannotEncrypt, OSError.
    """
    packed = json.loads(content)
    # Modes are left out: two clones of one inventory may have been made with another umask.
    texts = [(file["path"], file["text"], file["link"]) for file in (*packed["inventory"], *packed["state"])]
    digest = hashlib.sha256(json.dumps([recipient, packed["path"], texts]).encode()).hexdigest()
    before = read(folder, recipient)
    is_changed = before is None or before.digest != digest
    if is_changed and not check:
        with tempfile.TemporaryFile() as target:
            age.Program(recipient, "").encrypt([content.encode()], target)
            target.seek(0)
            encrypted = base64.b64encode(target.read()).decode()
        stored = {"key": age.fingerprint(recipient), "inventory": packed["path"], "digest": digest}
        files.make_directories(folder.parent)
        folder.mkdir(mode=0o700, exist_ok=True)
        files.write(
            folder / NAME, json.dumps({"schema": 1, **stored, "encrypted": encrypted}).encode(), 0o600
        )
    return is_changed
