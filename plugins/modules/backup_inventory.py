#!/usr/bin/python
"""Module `backup_inventory`: keeps the controller's inventory and passwords on a host, encrypted."""

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_inventory
short_description: Keep an encrypted copy of the inventory and the passwords for the daily backups
description:
  - Encrypts the files with the program C(age) for a public key, so that the host cannot read its own copy.
  - The copy is written again when the files or the key have changed.
author: The Rabbitry authors
options:
  directory:
    description: The directory of the service for backups.
    type: path
    required: true
  content:
    description: The answer of the filter C(rabbitry.stack.controller_files).
    type: str
    required: true
    no_log: true
  recipient:
    description: The answer of the filter C(rabbitry.stack.backup_recipient).
    type: str
    required: true
    no_log: true
"""

RETURN = r"""
"""

from pathlib import Path

from ..module_utils.arguments.backup_inventory import ARGUMENTS
from ..module_utils.backup import age, controller_copy
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module


def main() -> None:
    with ansible_module(ARGUMENTS, names_host=True) as module:
        folder, content, recipient = (module.params[name] for name in ("directory", "content", "recipient"))
        try:
            changed = controller_copy.keep(Path(folder), content, recipient, check=module.check_mode)
        except age.CannotEncrypt as error:
            raise HintedError(f"the inventory cannot be encrypted: {error}", "./inv up --full") from error
        module.exit_json(changed=changed)


if __name__ == "__main__":
    main()
