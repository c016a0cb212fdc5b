#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Remove everything that Rabbitry has installed on a host, by the host's ledgers."""

from __future__ import annotations

DOCUMENTATION = r"""
module: retire
short_description: Remove everything that Rabbitry has installed on a host
author: The Rabbitry contributors
description:
  - Undoes the changes that the modules of this collection have recorded in the host's ledgers.
  - Stops and removes the services, then removes the files, packages, directories and accounts that Rabbitry
    has created, including the data of RabbitMQ and Redis.
  - Files, packages and accounts that existed before Rabbitry are kept. Files that it has replaced get their
    former content back.
  - Files that others have put into Rabbitry's directories are kept, also when a package is purged.
  - Packages and accounts that others need, run or have asked for since are kept.
  - After a failure it can be run again.
  - With O(owners) only the services, files, releases, environments, directories of data and empty directories
    in these ledgers are removed, for a host whose stack stays. Packages, accounts, and other directories with
    content are kept.
  - Returns the fields of C(UninstallReport), which in check mode are the plan.
options:
  owners:
    description: Names of the ledgers to undo, such as C(celery_worker-shop). Without it everything is
      removed.
    type: list
    elements: str
  data:
    description:
      - Directories to remove with all their content if Rabbitry has created them. From other directories only
        what the stack has written is removed.
    type: list
    elements: path
  keep_data:
    description:
      - Whether to move the applications' data directories to C(/var/backups/rabbitry-data) instead of
        deleting them; on macOS that is below Homebrew's prefix. Has no effect with O(owners).
    type: bool
    default: false
attributes:
  check_mode:
    description: Returns what would be removed and kept.
    support: full
  diff_mode:
    description: Shows what is removed.
    support: full
"""

RETURN = r"""
remarks:
  description: Lines for the user that name what was removed, and whose it was.
  type: list
  elements: str
  returned: with O(owners)
env:
  description: The environment whose stack the host had; empty if no run was ever completed there.
  type: str
  returned: success
"""

from contextlib import suppress
from pathlib import Path

from ..module_utils.arguments.retire import ARGUMENTS
from ..module_utils.facts.preflight import foreign_servers, unrecorded
from ..module_utils.gate.ledgers import AllLedgers
from ..module_utils.module import ansible_module
from ..module_utils.packages import managers
from ..module_utils.packages.errors import PackageError
from ..module_utils.packages.transaction import STATE, Transactions
from ..module_utils.placement.uninstall_report import UninstallReport
from ..module_utils.records import seal
from ..module_utils.uninstall import by_ledgers

TIMEOUT = 900  # seconds to wait for a package transaction that still runs


def main() -> None:
    result = dict(vars(UninstallReport()))
    with ansible_module(ARGUMENTS, result) as module:
        owners = module.params["owners"]
        manager = managers.for_host(Path(module.tmpdir) / "packages.log")
        if STATE.is_dir() and not module.check_mode and owners is None:
            transactions = Transactions()
            with suppress(PackageError):  # the ledger also has what a failed transaction installed
                transactions.join(TIMEOUT)
            transactions.settle()
        unrecorded.refuse()
        env = seal.last().get("env", "")
        ledgers = AllLedgers(owners=owners)
        data = (module.params["data"] or ()) if owners is None else ()
        retirement = by_ledgers.Retirement(ledgers, manager, data, module.check_mode)
        try:
            if owners is not None:
                by_ledgers.depart(retirement)
                result["remarks"] = by_ledgers.told(retirement)
                if not module.check_mode:
                    by_ledgers.forget_removed(owners, retirement.verdict)
            elif not ledgers.empty:
                servers = foreign_servers.table_of_servers().values()
                server_data = [Path("/", path) for server in servers for path in server["data"]]
                retirement.all(server_data, module.params["keep_data"])
                retirement.traces()
        finally:
            result |= vars(retirement.verdict)
        changed = bool(result["removed"] or result["restored"])
        lines = "".join(f"{entry['kind']} {entry['name']}\n" for entry in result["removed"])
        module.exit_json(changed=changed, diff={"before": lines, "after": ""}, env=env, **result)


if __name__ == "__main__":
    main()
