"""Reads and writes the user's own files: one that cannot be read is not empty."""

from __future__ import annotations

import codecs
import os
import shlex
import sys
from contextlib import suppress
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.text import as_text

from rabbitry.errors import StackError

VAULT = b"$ANSIBLE_VAULT"


def is_encrypted(path: Path) -> bool:
    """Whether Ansible Vault has encrypted the whole file; StackError if the file cannot be read."""
    return _content(path).removeprefix(codecs.BOM_UTF8).lstrip().startswith(VAULT)


def text_to_rewrite(path: Path, addition: str) -> str:
    """Return the whole text of a file, or "" if there is no such file; raise StackError if writing that text
    back would lose something. It may be in UTF-8, or in UTF-16 with a byte order mark; Ansible needs it back
    in UTF-8. `addition` says what the command wants to write, for the message.
    """
    refusal, quoted = f"`{path}` stays as it is, without {addition}", shlex.quote(str(path))
    if is_encrypted(path):
        decrypt = shlex.join([str(Path(sys.executable).with_name("ansible-vault")), "decrypt"])
        raise StackError(f"{refusal}: it is encrypted", f"{decrypt} {quoted}   # and encrypt it afterwards")
    text = as_text(content := _content(path))
    # Without a byte order mark, any encoding but UTF-8 would be a guess.
    saved = (text.encode(), *(f"\ufeff{text}".encode(name) for name in ("utf-8", "utf-16-le", "utf-16-be")))
    if content not in saved:
        raise StackError(f"{refusal}: it is not in UTF-8", f"$EDITOR {quoted}   # save it as UTF-8")
    return text


def write(path: Path, content: bytes) -> None:
    """Write a user's file by `files.rewrite`, or make it with the user's umask. Raises OSError.

    A link is followed.
    """
    path = path.resolve()
    if files.status(path):
        files.rewrite(path, content)
    else:
        os.umask(umask := os.umask(0o077))
        files.write(path, content, 0o666 & ~umask)


def text_of(path: Path) -> str:
    """The text of a file, only for reading; "" if the file cannot be read."""
    with suppress(OSError):
        return as_text(path.read_bytes())
    return ""


def _content(path: Path) -> bytes:
    try:
        return path.read_bytes()
    except OSError as error:
        # The target of a link may be on a disk that is not mounted.
        if isinstance(error, FileNotFoundError) and not path.is_symlink():
            return b""
        message = f"`{path}` cannot be read, and is not overwritten: {error.strerror}"
        raise StackError(message, f"ls -l {shlex.quote(str(path))}") from error
