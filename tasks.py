"""The verbs of `invoke VERB` and `./inv VERB`. Each is a function of its name in rabbitry/commands/."""

# ruff: noqa: E402, F401, I001 - the imports are the list of verbs, and they need the packages of .venv
from __future__ import annotations

import sys

from rabbitry.plain_invoke import hand_over

hand_over()

from rabbitry.cli import Command, start

# Set a stack up, prove it by real tasks, stop it, remove it.
from rabbitry.tasks import up, smoke, down, destroy

# Your own project.
from rabbitry.tasks import init, new, env, dev, deploy, rollback, run, call, schedule, restart

# See what the stack does.
from rabbitry.tasks import status, logs, tasks, dead_letters, watch, describe

# Find and fix problems.
from rabbitry.tasks import doctor, explain, fix

# Passwords, certificates and backups.
from rabbitry.tasks import secrets, certificates, backup, restore

# RabbitMQ's objects and nodes; images for containers.
from rabbitry.tasks import topology, reset, nodes, rebuild, images

# Planned work on hosts.
from rabbitry.tasks import maintenance, reboot

# Work on Rabbitry itself.
PACKAGE = "rabbitry.development"

test = Command("test", "Run the tests of Rabbitry itself, without those that take long.", PACKAGE)
molecule = Command(
    "molecule",
    "Run the molecule scenarios of all roles or of one, step by step: ./inv molecule [ROLE]",
    PACKAGE,
)
lint = Command("lint", "Run all linters on the files that were changed.", PACKAGE)
bench = Command(
    "bench", "Measure how fast Rabbitry is, beside something else: ./inv bench [NAME] [its options]", PACKAGE
)
render = Command("render", "Write the pages and tables of the manual that are made from code.", PACKAGE)

if __name__ == "__main__":
    start(sys.modules[__name__])
