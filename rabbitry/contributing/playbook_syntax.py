"""Checks the syntax of many playbooks by one start of ansible-playbook; ansible-lint starts it for each."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from rabbitry.controller import programs

# A start costs as much as the check of ten playbooks; those of a group that fails are checked one by one.
GROUP = 30
PLAY = re.compile(r"^(- |  )(hosts|ansible\.builtin\.import_playbook):", re.MULTILINE)
STAND_IN = Path(__file__).parent / "bin"


def environment_after_check(
    root: Path, names: Iterable[str], environment: Mapping[str, str]
) -> dict[str, str]:
    """Check the syntax of the playbooks among `names` in groups, and return environment variables with which
    ansible-lint skips its own slow syntax check for those that passed.
    """
    passed = passing(root, playbooks(root, names), environment)
    path = f"{STAND_IN}{os.pathsep}{environment['PATH']}"
    return {**environment, "PATH": path, "USUAL_PATH": environment["PATH"], "CHECKED": "\n".join(passed)}


def playbooks(root: Path, names: Iterable[str]) -> list[str]:
    """Those of the files that look like playbooks; ansible-lint itself checks what is missing here."""
    documents = [name for name in names if name.endswith((".yml", ".yaml"))]
    return [name for name in documents if PLAY.search((root / name).read_text("utf-8", "replace"))]


def passing(root: Path, names: list[str], environment: Mapping[str, str]) -> list[str]:
    """Run `ansible-playbook --syntax-check` on groups of playbooks; returns the playbooks of the groups that
    passed.
    """
    count = -(-len(names) // GROUP)
    groups = [names[index::count] for index in range(count)]

    def passes(group: list[str]) -> bool:
        argv = ["ansible-playbook", "--syntax-check", *group]
        return programs.run(argv, folder=root, environment=environment).code == 0

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        verdicts = pool.map(passes, groups)
        return [name for group, passed in zip(groups, verdicts, strict=True) if passed for name in group]
