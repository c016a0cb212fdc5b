"""A process of `dev` is what it is when the developer types its command, or `dev` names the difference.

Each folder of `projects` has a module `shop.py` that imports probe.py, a worker with one process for the
queue `celery`, and a `case.toml` whose keys are all optional:

    quick     true: it runs by default, with one start of `dev`
    packages  what it needs beside Celery
    shell     the variables of the developer's shell
    exported  those that a tool such as compose takes from `.env`; only for test_on_a_server.py
    typed     the commands that the developer types, if not the lines of the Procfile
    says      patterns that the screen of `dev` has at its first start; the driver waits for each
    refused   the address for which `dev` stops the worker
"""

from __future__ import annotations

import json
import re
from fnmatch import fnmatchcase

import pytest

from rabbitry.installation import PRODUCT
from tests.flow.as_typed.project_host import CASES, OWN, RABBITRY, THERE, UV, VARIABLES, host
from tests.support.hosts import Host

__all__ = ["host"]

pytestmark = pytest.mark.hosts

# A shell writes these itself.
OF_SHELL = ("_", "SHLVL", "OLDPWD")


def run(host: Host, name: str, *endings: str) -> dict:
    packages = ["celery[redis]", *CASES[name].get("packages", [])]
    host.run([UV, "pip", "install", "-q", "--python", OWN, *packages], env=VARIABLES, seconds=300)
    driver = [f"{OWN}/bin/python", f"{THERE}/driver.py", f"{THERE}/projects/{name}", RABBITRY, *endings]
    found = json.loads(host.run(driver, env=VARIABLES, seconds=900).out)
    print(*found["dev"]["screens"], sep="\n")
    return found


def compare(typed: dict, dev: dict) -> None:
    screen = dev["screens"][0]
    named = " ".join(re.findall(r"(?m)^dev +\| variables [^:]*:(.*(?:\ndev +\|   .*)*)", screen)).split()
    # What `dev` always sets is named by the manual.
    manual = (PRODUCT / "docs/reference/dev.md").read_text(encoding="utf-8")
    named += re.findall(r"`([A-Z_*]+)`", re.findall(r"(?m)^\| environment variables .*", manual)[0])
    for process, alone in typed["views"].items():
        ours = dev["views"][process]
        differing = {key for key, _ in alone.pop("variables").items() ^ ours.pop("variables").items()}
        unnamed = [key for key in differing if not any(fnmatchcase(key, one) for one in (*named, *OF_SHELL))]
        assert not unnamed, process
        if (node := ours.pop("node", "")) != alone.pop("node", ""):
            assert f"has the node name {node}" in screen
        assert ours == alone, process
    assert typed["survived"] == ["prefetched", "running"]
    assert dev["survived"] == dict.fromkeys(dev["survived"], typed["survived"])
    # Only a project that counts its imports has any.
    assert dev["imports"] <= 1
    assert not re.findall(r"exited with status|killed, since|Traceback", "".join(dev["screens"]))


@pytest.mark.parametrize(
    "name", [name for name, case in CASES.items() if case.get("quick") and "refused" not in case]
)
def test_a_quick_project_runs_as_typed_and_keeps_its_tasks_at_a_save(host: Host, name: str) -> None:
    compare(**run(host, name, "save"))


@pytest.mark.long
@pytest.mark.parametrize("name", [name for name, case in CASES.items() if "refused" not in case])
def test_a_project_runs_as_typed_and_keeps_its_tasks_at_each_end(host: Host, name: str) -> None:
    compare(**run(host, name, "save", "ctrl-c", "closed"))


@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=[] if case.get("quick") else [pytest.mark.long])
        for name, case in CASES.items()
        if "refused" in case
    ],
)
def test_a_worker_takes_no_task_from_a_broker_that_dev_has_not_announced(host: Host, name: str) -> None:
    dev = run(host, name)["dev"]
    assert f"makes it connect to {CASES[name]['refused']}," in dev["screens"][0]
    assert not dev["views"] and "exited with status" not in dev["screens"][0]
