"""Runs the commands of the files in examples/team on a test host, as their readers would."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from tests.support.checkout import ENVIRONMENT, ORIGIN, TRUST_ORIGIN
from tests.support.docker import Result
from tests.support.hosts import Host
from tests.support.repository import load

SECONDS = 600
# What a user replaces by the address of the repository.
SOURCE = f"git+https://github.com/YOUR/rabbitry@v{load('galaxy.yml')['version']}"


def run(host: Host, script: str, user: str = "root", **environment: str) -> Result:
    """Run a command of a file in the folder WORK of the environment, as the file's reader does."""
    assert "github.com" not in script or SOURCE in script, script
    # The clone that the packages come from is somebody else's for a user.
    host.run(TRUST_ORIGIN.replace("--global", "--system"))
    command = ["bash", "-e", "-c", script.replace(SOURCE, f"git+file://{ORIGIN}")]
    environment = {**ENVIRONMENT, **environment}
    return host.run(command, seconds=SECONDS, user=user, cwd=environment["WORK"], env=environment)


def play(
    host: Host,
    job: Mapping[str, Any],
    user: str = "root",
    secrets: Mapping[str, str] | None = None,
    **environment: str,
) -> str:
    """Run all shell steps of a job, also those for a failure, and return what they print."""
    said = ""
    added = f"{environment['WORK']}/../added-to-path"
    common = {
        **environment,
        **job.get("env", {}),
        "GITHUB_PATH": added,
        "GITHUB_WORKSPACE": environment["WORK"],
    }
    for step in job["steps"]:
        own = {
            name: (secrets or {}).get(value.strip("${} "), "") for name, value in step.get("env", {}).items()
        }
        if script := step.get("run"):
            path = '[ ! -e "$GITHUB_PATH" ] || PATH=$(paste -sd: "$GITHUB_PATH"):$PATH'
            said += run(host, f"{path}\n{script}", user, **common, **own).text
    return said
