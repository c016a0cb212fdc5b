#!/usr/bin/python
"""Module beat_history: reads or restores when beat last sent each entry of its schedule."""

from __future__ import annotations

import json

from ..module_utils.arguments.beat_history import ARGUMENTS
from ..module_utils.backup import beat_history
from ..module_utils.module import ansible_module

DOCUMENTATION = r"""
module: beat_history
short_description: Read or restore when beat last sent each entry of its schedule
description:
  - Runs the application's Python as beat's account, never as root.
options:
  home: {description: The application's directory., type: path, required: true}
  directory: {description: The directory of beat's schedule file., type: path, required: true}
  user: {description: The account that beat runs as., type: str, required: true}
  history:
    description: The times that the next start of beat takes over. Without them the module only reads.
    type: dict
  through:
    description: The command that runs another one in beat's container; empty on a plain host.
    type: list
    elements: str
    default: []
author: [Rabbitry (@rabbitry)]
"""

RETURN = r"""
history:
  description: The time of the last run and the number of runs, by entry; null if beat has no schedule file.
  type: dict
  returned: without O(history)
"""


def main() -> None:
    with ansible_module(ARGUMENTS, names_host=True) as module:
        home, folder, user, through = (module.params[key] for key in ("home", "directory", "user", "through"))
        if module.params["history"] is None:
            told = beat_history.run(home, folder, user, through=through)
            module.exit_json(changed=False, history=json.loads(told))
        if not module.check_mode:
            beat_history.run(home, folder, user, json.dumps(module.params["history"]), through)
        module.exit_json(changed=True)


if __name__ == "__main__":
    main()
