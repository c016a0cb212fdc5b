"""The command `rabbitry` as a package brings it: wheels of this tree and of earlier commits, and calls."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from tests.support import repository
from tests.support.checkout import ENVIRONMENT, Checkout
from tests.support.docker import Result, run
from tests.support.hosts import Host
from tests.support.terminal import TERMINAL

PASSWORD = "open sesame"
VENV = "/opt/tool"
# The commit that was the release 1.0.0, and the number that this tree gets as the one after it.
FIRST, NEXT = "e027e63d", "1.7.0"


@dataclass(frozen=True)
class Tool:
    """The command `rabbitry` of one user of a host, called in the folder of the user's team."""

    host: Host
    user: str
    home: str
    program: str

    @classmethod
    def by_root(cls, host: Host, wheel: Path) -> Tool:
        """Install a wheel with pip, in place of the one that is there; the team's folder is made."""
        host.copy_in(wheel, f"/srv/{wheel.name}")
        pip = f"{VENV}/bin/pip install -q --upgrade /srv/{wheel.name}"
        host.run(f"[ -e {VENV} ] || python3 -m venv {VENV}; {pip}", seconds=180)
        tool = cls(host, "root", "/root", f"{VENV}/bin/rabbitry")
        host.run(["mkdir", "-p", tool.team])
        host.expect(rf"files: . ({VENV}|{tool.team})[/: ]")
        return tool

    @property
    def team(self) -> str:
        return f"{self.home}/our infra"

    def __call__(self, *words: str, seconds: float = 120, below: str = "", check: bool = True) -> Result:
        command = [self.program, *words]
        if self.user != "root":
            # sudo asks, and so does the verb: both end with the user's name.
            asked = [f"{self.user}: ", json.dumps([PASSWORD] * 9)]
            command = ["python3", "-c", TERMINAL, *asked, *command]
        folder = f"{self.team}/{below}"
        environment = {**ENVIRONMENT, "HOME": self.home, "TERM": "dumb"}
        return self.host.run(
            command, seconds=seconds, user=self.user, cwd=folder, env=environment, check=check
        )

    def changed(self) -> int:
        """How many tasks of the last `up` changed something."""
        return Checkout(self.host).changed(clone=self.team)


def wheel(folder: Path, tree: Path = repository.ROOT) -> Path:
    """Build the wheel of a tree into a new folder."""
    command = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", str(folder)]
    subprocess.run(command, cwd=tree, check=True, capture_output=True, timeout=60)
    (path,) = folder.iterdir()
    return path


def earlier(folder: Path, commit: str) -> Path:
    """The wheel of an earlier commit."""
    repository.needs_history(commit)
    tree = folder / "earlier"
    tree.mkdir()
    archive = subprocess.run(["git", "archive", commit], cwd=repository.ROOT, capture_output=True, check=True)
    subprocess.run(["tar", "-x", "-C", str(tree)], input=archive.stdout, check=True)
    return wheel(folder / "of-earlier", tree)


def later(folder: Path, version: str) -> Path:
    """The wheel of this tree, as the release `version`."""
    tree = folder / "later"
    for path in repository.files():
        (tree / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(repository.ROOT / path, tree / path, follow_symlinks=False)
    now = repository.load("galaxy.yml")["version"]
    for name, form in (("galaxy.yml", "version: {}\n"), ("pyproject.toml", 'version = "{}"\n')):
        text = (tree / name).read_text(encoding="utf-8")
        assert text.count(form.format(now)) == 1
        (tree / name).write_text(text.replace(form.format(now), form.format(version)), encoding="utf-8")
    return wheel(folder / "of-later", tree)


def local(folder: Path, path: Path) -> Path:
    """Install a wheel on this machine, with nothing but what it requires; returns the command."""
    python: Sequence[str] = ("--python", str(folder / "venv/bin/python"))
    uv = str(Path(sys.executable).with_name("uv"))
    run([uv, "venv", "-q", "--python", sys.executable, str(folder / "venv")], seconds=60)
    run([uv, "pip", "install", "-q", *python, str(path)], seconds=300)
    return folder / "venv/bin/rabbitry"
