#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Add directories to PATH in login and interactive shells, by files and blocks that can be removed again."""

from __future__ import annotations

DOCUMENTATION = r"""
module: shell_path
short_description: Add directories to PATH in login and interactive shells
version_added: "0.2.0"
author: The Rabbitry contributors
description:
  - Writes one file that the login shells of all users read, and a block between two marker lines into the
    startup files of the given users, for bash, zsh, fish, and shells like sh.
  - A new block is added at the end of a file, and a changed one is replaced where it is. Removing it restores
    the file exactly. A user's file is read and written with that user's permissions. A link is followed only
    to a file in the user's home that belongs to the user.
  - The module refuses a file with damaged marker lines. It removes the files and blocks of earlier runs that
    are not wanted any more.
  - A shell adds only directories that exist when it starts, and none of them twice.
options:
  owner:
    description: Name of the ledger that records the changes.
    type: str
    required: true
  state:
    description: V(absent) undoes all changes in the ledger of this O(owner).
    type: str
    choices: [present, absent]
    default: present
  directories:
    description: The directories to add, in this order.
    type: list
    elements: str
    default: []
  front:
    description: Whether to add them at the beginning of PATH, and not at its end.
    type: bool
    default: false
  file:
    description: The file to write for the login shells of all users; empty for none.
    type: str
    default: ""
  file_format:
    description: V(script) for a shell script, as in profile.d; V(lines) for the bare directories, as in
      paths.d.
    type: str
    choices: [script, lines]
    default: script
  file_user: {description: Owner of O(file)., type: str, default: root}
  file_group: {description: Group of O(file)., type: str, default: root}
  users:
    description: >-
      Users whose own startup files get a block. These are the startup files of the user's shell, and existing
      ones of other known shells. A user whose shell is not known is left out with a warning.
    type: list
    elements: str
    default: []
  asking:
    description: >-
      Further users, who have asked for it themselves. Their blocks move to the end of the files, behind lines
      that set PATH anew. Later runs keep these blocks, also without this option.
    type: list
    elements: str
    default: []
    version_added: "1.6.0"
  bash_login:
    description: The file to create for a bash user without a startup file for login shells.
    type: str
    choices: [.profile, .bash_profile]
    default: .profile
attributes:
  check_mode:
    description: Predicts the changes.
    support: full
  diff_mode:
    description: Shows the blocks, but not the rest of a user's file.
    support: full
"""

EXAMPLES = r"""
- name: Add the directories of the stack's tools to PATH
  rabbitry.stack.shell_path:
    owner: shell_path
    directories: [/usr/local/sbin, /usr/sbin]
    file: /etc/profile.d/rabbitry.sh
    users: [dev]
"""

RETURN = r"""
paths:
  description: The files that changed.
  type: list
  elements: str
  returned: always
log:
  description: All files that were refused, with the reason; the others were changed.
  type: list
  elements: str
  returned: failure
"""

from ..module_utils.arguments.shell_path import ARGUMENTS
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module
from ..module_utils.records.ledger import Ledger
from ..module_utils.shell_path.directories import ShellPath


def main() -> None:
    so_far: dict[str, list[str]] = {"paths": []}
    with ansible_module(ARGUMENTS, so_far) as module:
        ledger = Ledger(module.params["owner"])
        shell_path = ShellPath(ledger, module.check_mode)
        changed = so_far["paths"] = shell_path.changes.names
        try:
            shell_path.all(module.params)
        finally:
            if not module.check_mode:
                ledger.save()  # also what was changed before a failure
        if refusals := shell_path.refusals:
            more = f" (and {len(refusals) - 1} more)" if len(refusals) > 1 else ""
            raise HintedError(
                f"{refusals[0]}{more}", refusals[0].hint, [refusal.message for refusal in refusals]
            )
        for note in shell_path.notes:
            module.warn(note)
        module.exit_json(changed=bool(changed), paths=changed, diff=shell_path.changes.diff)


if __name__ == "__main__":
    main()
