"""The commands of `invoke` and `./inv`. Each is a function of its name in rabbitry/commands/."""

# ruff: noqa: E402, F401, I001 - the imports are the list of commands, and they need the packages of .venv
from __future__ import annotations

import sys
from functools import partial

from rabbitry.cli import interrupts
from rabbitry.cli.plain_invoke import hand_over

hand_over()
interrupts.end_quietly()

from rabbitry.cli.command import Command, start
from rabbitry.stack.traits import Traits

# Set a stack up.
from rabbitry.tasks import up, init, new, smoke, down, destroy, describe, images

# Work on your application.
from rabbitry.tasks import dev, env, call, schedule, run, deploy, rollback, restart

# See what happens, and fix problems.
from rabbitry.tasks import status, tasks, dead_letters, logs, watch, doctor, explain, fix

# Look after the servers.
from rabbitry.tasks import backup, restore, secrets, certificates, topology
from rabbitry.tasks import nodes, maintenance, reboot, rebuild, reset

# Work on Rabbitry itself.
own = partial(Command, package="rabbitry.contributing")

test = own("test", "Run Rabbitry's own tests, without the long ones.")
lint = own("lint", "Run all linters on the files that were changed.")
molecule = own("molecule", "Run the molecule scenarios of all roles or of one.", Traits(word="role"))
bench = own("bench", "Measure Rabbitry's speed beside something else.", Traits(word="name"))
render = own("render", "Write the parts of the manual that are made from code.")

if __name__ == "__main__":
    start(sys.modules[__name__])
