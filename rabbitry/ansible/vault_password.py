"""Replaces Ansible's errors about a vault that it cannot open by one that says how to give the password."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from rabbitry.errors import Fault, StackError

VARIABLE = "ANSIBLE_VAULT_PASSWORD_FILE"
# What ansible-core says without a password, with a wrong one, and of a password file that it cannot use.
SAID = re.compile(
    r"no vault secrets (?:were )?found|undecryptable variable|Invalid vault password"
    r"|(?:The|Could not read) vault password file"
)


@contextmanager
def explained() -> Iterator[None]:
    """A block whose StackError names the variable for the vault's password, if that password is the cause."""
    try:
        yield
    except StackError as error:
        faults = [
            _fault() if SAID.search("\n".join([fault.message, *fault.log])) else fault
            for fault in error.faults
        ]
        if tuple(faults) == error.faults:
            raise
        raise error.with_faults(dict.fromkeys(faults)) from error


def _fault() -> Fault:
    if not (path := os.environ.get(VARIABLE)):
        reason = f"{VARIABLE} is not set"
    elif Path(path).expanduser().is_file():
        reason = f"`{path}` of {VARIABLE} does not contain the vault's password"
    else:
        reason = f"`{path}` of {VARIABLE} is not a file"
    return Fault(
        f"the variables are in an encrypted vault, and {reason}",
        f"export {VARIABLE}=~/.vault-password   # a file with the vault's password: docs/tls.md",
    )
