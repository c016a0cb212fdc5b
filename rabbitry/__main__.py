"""The command `rabbitry` of an installed package."""

from __future__ import annotations

import platform
import sys

from rabbitry import installation, report
from rabbitry.cli import interrupts
from rabbitry.errors import StackError

# uv ignores the upper bound of `requires-python`, so the command checks it.
NEWEST_PYTHON = (3, 15)


def too_new() -> StackError:
    """Return the error that says that this Python is too new for Ansible, and how to install
    Rabbitry again.
    """
    newest = ".".join(map(str, NEWEST_PYTHON))
    command, _, source = installation.install_hint(f"=={installation.version()}").rpartition(" install ")
    source = source.removeprefix("--force ")
    fetch = " --fetch-missing-python" if command == "pipx" else ""
    return StackError(
        f"Rabbitry is installed in Python {platform.python_version()} at {sys.prefix}, but its Ansible "
        f"supports Python {newest} at most",
        f"{'pipx' if fetch else 'uv tool'} install --force --python {newest}{fetch} {source}",
    )


def main() -> None:
    """Run the given command for the team's folder around the current directory."""
    interrupts.end_quietly()
    if sys.version_info[:2] > NEWEST_PYTHON:
        report.failure(too_new())
        sys.exit(1)
    # Imported after the check, since nothing says that the commands' libraries work in a newer Python.
    from rabbitry import tasks
    from rabbitry.cli.command import start

    start(tasks)


if __name__ == "__main__":
    main()
