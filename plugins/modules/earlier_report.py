#!/usr/bin/python
"""Tell what the trial import has found in a release that is on the host."""

from __future__ import annotations

DOCUMENTATION = """
module: earlier_report
short_description: Tell what the trial import has found in a release that is on the host
description:
  - The action saves that report in the environment's state, so that the plan fits the release again.
options:
  home:
    description: The application's directory on the host.
    type: path
    required: true
  release:
    description: The digest of the release; empty for the one that was in use before the deployment O(run).
    type: str
    required: true
  run:
    description: The identifier of a deployment, as for M(rabbitry.stack.rollout).
    type: str
    default: ""
  facts:
    description: Where the action saves the report, as for M(rabbitry.stack.release).
    type: dict
    required: true
author: Rabbitry
"""

RETURN = """
report: {description: The report. The action leaves it out of its result., type: dict, returned: success}
"""

from ..module_utils.arguments.earlier_report import ARGUMENTS
from ..module_utils.module import ansible_module
from ..module_utils.releases.history import report_of


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        home, release, run = (module.params[name] for name in ("home", "release", "run"))
        module.exit_json(changed=False, report=report_of(home, release, run))


if __name__ == "__main__":
    main()
