#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Create accounts, directories, files and links on a host in one call, and record them in the ledger."""

from __future__ import annotations

DOCUMENTATION = r"""
module: place
short_description: Create accounts, directories, files and links on a host in one call
author: The Rabbitry contributors
description:
  - Creates, corrects and removes what the options list, in the order in which they are described here.
  - A file is replaced in one step. A path that is a link itself is refused, and the link is not followed.
  - Where SELinux is enabled, changed files get the labels that its policy has for their paths.
  - When O(trees) show signs of an intrusion, the module fails before it changes anything.
  - All changes are recorded in the ledger of O(owner), a file on the host by which M(rabbitry.stack.retire)
    can undo them. It also keeps the content of files that existed before.
  - Accounts that existed before are not changed, but only added to the given groups.
options:
  owner:
    description: Name of the ledger that records the changes.
    type: str
    required: true
  groups:
    description: System groups.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the group., type: str, required: true}
  users:
    description: System users without a password; their home directories are not created.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the user., type: str, required: true}
      group: {description: Primary group., type: str, required: true}
      home: {description: Home directory., type: str, default: /nonexistent}
      shell: {description: Login shell., type: str, default: /usr/sbin/nologin}
      comment: {description: Full name., type: str, default: ""}
      groups: {description: Further groups to join., type: list, elements: str, default: []}
  directories:
    description: Directories; missing parent directories are created with mode 0755.
    type: list
    elements: dict
    default: []
    suboptions:
      path: {description: Absolute path., type: str, required: true}
      mode: {description: "Permissions, quoted.", type: str, default: "0755"}
      user: {description: Owner., type: str, default: root}
      group: {description: Group., type: str, default: root}
      take_over:
        description: >-
          Whether a directory that existed before gets this owner and mode. Otherwise it is not changed, and
          the module fails when it belongs to another user.
        type: bool
        default: true
      data:
        description: >-
          Whether a service of this O(owner) keeps its own data there, which M(rabbitry.stack.retire) removes
          with the directory if Rabbitry has created it.
        type: bool
        default: false
  files:
    description: Files with their complete content.
    type: list
    elements: dict
    default: []
    suboptions: &file
      path: {description: Absolute path., type: str, required: true}
      content: {description: "Content of the file, which must be text.", type: raw, required: true}
      mode: {description: "Permissions, quoted.", type: str, default: "0644"}
      user: {description: Owner., type: str, default: root}
      group: {description: Group., type: str, default: root}
      keeps_added:
        description: Whether the content is an Erlang list of names, in which those stay that somebody has
          added on the host.
        type: bool
        default: false
  secret_files:
    description: Files whose content is not shown in logs and differences.
    type: list
    elements: dict
    default: []
    suboptions:
      <<: *file
      content: {description: The text of the file., type: raw, required: true, no_log: true}
  links:
    description: Symbolic links.
    type: list
    elements: dict
    default: []
    suboptions:
      path: {description: Absolute path., type: str, required: true}
      target: {description: Target of the link., type: str, required: true}
  absent:
    description: Files, links and empty directories to remove.
    type: list
    elements: str
    default: []
  trees:
    description: >-
      All directories of this O(owner) in which programs write files, with the owner and the permissions that
      these files must have. The module does not create the directories, follows only root's link to a tree,
      and enters no mounts. Paths in other options or ledgers keep the owners and modes that are given there.
    type: list
    elements: dict
    default: []
    suboptions:
      path: {description: Absolute path of the directory., type: str, required: true}
      user: &user {description: "Owner of all content; empty for any.", type: str, default: ""}
      group: &group {description: "Group of all content; empty for any.", type: str, default: ""}
      also: &also {description: "Further owners, C(user:group).", type: list, elements: str, default: []}
      directory_mode: &open
        description: Permissions that a directory has at most; V(0750) unless given.
        type: str
      file_mode: &read
        description: Permissions that a file has at most; V(0640) unless given.
        type: str
      directory_least: &least
        description: Permissions that a directory or file has at least; those that its owner needs unless
          given.
        type: str
      file_least: *least
      rules:
        description: Exceptions; the first one that matches a path also holds for everything below it.
        type: list
        elements: dict
        default: []
        suboptions:
          name:
            description: "Pattern of a path in the tree; C(.) is the tree itself."
            type: str
            required: true
          user: *user
          group: *group
          also: *also
          directory_mode: *open
          file_mode: *read
          directory_least: *least
          file_least: *least
      user_data:
        description: Whether the tree has an application's own files. Those that O(trees[].user) can use are
          left as they are.
        type: bool
        default: false
      guarded:
        description: >-
          Whether the accounts of services can write there, so that SSH keys, and links to paths outside of
          the tree, are signs of an intrusion.
        type: bool
        default: true
      depth: {description: Number of directory levels in the tree; by default all., type: int}
attributes:
  check_mode:
    description: Predicts the changes, even if their accounts do not exist yet.
    support: full
  diff_mode:
    description: Shows the changes without secrets.
    support: full
"""

RETURN = r"""
paths:
  description: Changed paths, and changed accounts as C(user NAME) and C(group NAME).
  type: list
  elements: str
  returned: always
notes:
  description: What the user should know, as C({message, hint}).
  type: list
  elements: dict
  returned: success
"""

from functools import partial

from ..module_utils.arguments.place import ARGUMENTS
from ..module_utils.maintenance import new_account
from ..module_utils.module import ansible_module
from ..module_utils.placement.place import Placement
from ..module_utils.records.ledger import Ledger
from ..module_utils.releases.permissions import trees_of
from ..module_utils.services import put_back, supervisor


def main() -> None:
    so_far: dict[str, list[str]] = {"paths": []}
    with ansible_module(ARGUMENTS, so_far) as module:
        ledger = Ledger(module.params["owner"])
        placement = Placement(ledger, module.check_mode, trees_of)
        changed = so_far["paths"] = placement.changes.names
        placement.before_change = partial(put_back.WayBack(supervisor.control()).save, ledger.owner)
        if not module.check_mode:
            new_account.stop_services(ledger, module.params["trees"] or ())
        try:
            placement.all(module.params)
        finally:
            if not module.check_mode:
                ledger.save()  # also what was created before a failure
        module.exit_json(
            changed=bool(changed), paths=changed, diff=placement.changes.diff, notes=placement.notes
        )


if __name__ == "__main__":
    main()
