#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Install packages, if wanted in the background, and record everything that their installation created."""

from __future__ import annotations

DOCUMENTATION = r"""
module: packages
short_description: Install packages and record everything that their installation created
author: The Rabbitry contributors
description:
  - Installs the missing packages in one transaction, without recommended packages and without asking.
    Existing configuration files are kept. Uses apt-get, or dnf on hosts without it.
  - Updates the package lists only when there are none, or when they turn out to be outdated.
  - With O(wait=false) the transaction continues in the background. A later call with O(wait=true), for any
    O(owner), waits until it has ended, and fails if it has failed.
  - Every package, account and directory that the transaction created is recorded in the ledger of O(owner), a
    file on the host by which M(rabbitry.stack.retire) can remove exactly those.
options:
  owner:
    description: Name of the ledger that records the packages.
    type: str
    required: true
  names:
    description:
      - Packages to install, as C(name) or C(name=version). An installed package is upgraded only when it does
        not have the given version, and never downgraded.
      - A version can be given without its epoch and its last parts, so that C(27.3.4) matches
        C(1:27.3.4.6-1).
    type: list
    elements: str
    required: true
  sources:
    description:
      - Files to write before the installation, such as repositories, keys and preferences of the package
        manager. The package lists of these repositories are fetched too.
      - They are recorded in the ledger C(sources), whatever O(owner) is.
    type: list
    elements: dict
    default: []
    suboptions:
      path: {description: Absolute path., type: str, required: true}
      content: {description: Text of the file., type: str, required: true}
  fetch:
    description:
      - Whether only to download the new versions of installed packages in O(names), and install nothing.
        Their service can then be stopped for the installation alone.
    type: bool
    default: false
  wait:
    description: Whether to wait until all running transactions have ended.
    type: bool
    default: true
  mask:
    description:
      - Units that systemd must not start during the transaction, except for those that run already. Their
        packages can still enable them, and they can be started afterwards.
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds to wait for a transaction.
    type: int
    default: 900
attributes:
  check_mode:
    description: Returns the packages that would be installed.
    support: full
  diff_mode:
    description: Shows the packages with their versions.
    support: full
"""

RETURN = r"""
missing:
  description: Packages of O(names) that were not installed in the given version when the module started.
  type: list
  elements: str
  returned: success
moving:
  description: Packages of RV(missing) that were installed in another version.
  type: list
  elements: str
  returned: success
paths:
  description: Files of O(sources) that were written.
  type: list
  elements: str
  returned: success, without O(fetch)
log:
  description: Last lines of the transaction's log.
  type: list
  elements: str
  returned: failure
"""


from ..module_utils.arguments.packages import ARGUMENTS
from ..module_utils.module import ansible_module
from ..module_utils.packages.request import Request


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        module.exit_json(**Request.read(module.params).converge(module.check_mode))


if __name__ == "__main__":
    main()
