"""Damages a stack in rounds, repairs it as `doctor` says, and compares it with the fresh host.

TEST_DAMAGES is the number of damages, and TEST_DAMAGE_SEED chooses them.
"""

from __future__ import annotations

import json
import os
import random
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from tests.support.damage.drawing import CONTENT, Damage, draw
from tests.support.damage.paths import DATA, OTHERS, SOURCE, Paths, is_below
from tests.support.docker import Result
from tests.support.hosts import Host

AT_ONCE, SLOW = 25, 900
PERMISSIONS = ("chmod", "chown")
# A module, a file that only a running task reads, a secret, a program, and a file for a web server.
PROJECT = {
    "shop/__init__.py": "",
    "shop/letter.txt": "Dear customer",
    "shop/local_settings.py": "SIGNATURE = ', yours'\n",
    "shop/static/site.css": "",
    "bin/export": "#!/bin/sh\nprintf ' truly'\n",
    "shop/celery.py": """import os, pathlib, subprocess, threading
from celery import Celery
app = Celery("shop")
HERE = pathlib.Path(__file__).resolve().parent

@app.task(name="letter")
def letter():
    from shop import local_settings, version
    end = subprocess.check_output([HERE.parent / "bin/export"], text=True)
    return f"{(HERE / 'letter.txt').read_text()}{local_settings.SIGNATURE}{end} {version.NUMBER}"

@app.task(name="last_letter")
def last_letter():
    pathlib.Path(os.environ["RABBITRY_DATA"], "begun").touch()
    while os.path.exists(os.environ["RABBITRY_READY_FILE"]):
        threading.Event().wait(0.1)
    return letter()
""",
}
# What no service reads, and what the services or the next command write again.
REWRITTEN = re.compile(
    rf"{DATA.pattern}|/rabbitry/(origins|repair|packages|history\.json|environment\.json)/|/__pycache__/"
)
PATH = re.compile(r"`(/[^`]+)`")


@dataclass
class Rounds:
    """A host with a clone, in which `inv` runs a command; the stack's paths lie below the folders `tops`."""

    host: Host
    inv: Callable[..., Result]
    clone: str
    tops: tuple[str, ...]
    owner: str = "root"
    seed: int = field(default_factory=lambda: int(os.environ.get("TEST_DAMAGE_SEED", "1")))
    version: int = 0

    @property
    def project(self) -> str:
        return f"{self.clone}/shop"

    def set_up(self) -> None:
        """Bring up a stack that has two releases."""
        self.host.run("id someone || useradd --user-group someone")
        for name, text in PROJECT.items():
            self._write(f"{self.project}/{name}", text, "0755" if name.startswith("bin/") else "0644")
        self.configure("")
        self._next_version()
        self.inv("up", seconds=SLOW)
        self.deploy()

    def configure(self, more: str) -> None:
        settings = (
            f"stack_app_source: {self.project}\nstack_app_module: shop\nstack_app_public: [shop/static]\n"
        )
        self._write(f"{self.clone}/inventory/group_vars/local.yml", f"{settings}stack_watch: true\n{more}")

    def _write(self, path: str, text: str, mode: str = "0644") -> None:
        self.host.write(path, text, mode)
        self.host.run(["chown", "-R", f"{self.owner}:", self.project, f"{self.clone}/inventory"])

    def _next_version(self) -> None:
        self.version += 1
        self._write(f"{self.project}/shop/version.py", f"NUMBER = {self.version}\n")

    def deploy(self) -> None:
        self._next_version()
        self.inv("deploy", seconds=SLOW)

    def survey(self) -> Paths:
        return Paths(self.host, self.tops)

    def run(self, default: int, kinds: tuple[str, ...] = PERMISSIONS) -> None:
        """Apply the damages; every second round also deletes and empties paths."""
        total, chance = int(os.environ.get("TEST_DAMAGES", default)), random.Random(self.seed)
        for number, done in enumerate(range(0, total, AT_ONCE)):
            fresh = self.survey()
            drawn = draw(
                chance, fresh, min(AT_ONCE, total - done), kinds if number % 2 else kinds + CONTENT * 2
            )
            self.round(drawn, fresh)

    def round(self, damages: Sequence[Damage], fresh: Paths) -> None:
        print(f"seed {self.seed}:", *damages, sep="\n  ", flush=True)
        self.host.script(SOURCE, "damage", json.dumps(damages))
        damaged = self.survey()
        said = self._open_folders()
        unnamed = [one for one in damages if not _is_named(one, said)]
        is_content = any(one.what in CONTENT for one in damages)
        # It cannot start a service whose files are gone.
        self.inv("fix", "permissions", "--yes", seconds=SLOW, check=not is_content)
        self._assert_permissions(fresh)
        if is_content:
            print(self.inv("up", seconds=SLOW).text)
        repaired = self.survey()
        # What `doctor` has not named must be harmless: it is still there while the stack is tried.
        missed = [one for one in unnamed if _was_repaired(one, damaged, repaired)]
        missed = [one for one in missed if f"of the package `{self._package_of(one.path)}`" not in said]
        assert not missed, f"`doctor` has not named {[*map(str, missed)]}"
        self.assert_as_new(fresh, has_earlier=not any(_reaches_releases(one) for one in damages))
        # The system's folders and the administrator's files were not Rabbitry's to restore.
        self._put_back(fresh)

    def _package_of(self, path: str) -> str:
        """The package that has brought a path. On Debian 12, dpkg knows some paths without their /usr."""
        search = self.host.run(["dpkg", "--search", path, path.removeprefix("/usr")], check=False)
        return search.out.partition(":")[0]

    def assert_as_new(self, fresh: Paths | None, *, has_earlier: bool = True) -> None:
        """`doctor` is content, the services survive a restart, and a task runs, also after `rollback`."""
        if fresh:
            self._assert_permissions(fresh)
        self.inv("restart", seconds=SLOW)
        assert not (left := self.findings()), left
        self._assert_task_runs(self.version)
        rolled_back = self.inv("rollback", seconds=SLOW, check=has_earlier)
        if not rolled_back.rc:
            self._assert_task_runs()
        self.deploy()

    def _assert_permissions(self, fresh: Paths) -> None:
        wrong = self.survey().differences(fresh)
        assert not wrong, f"{len(wrong)} paths differ from the fresh host: {sorted(wrong.items())[:20]}"

    def _assert_task_runs(self, version: int | None = None) -> None:
        answer = self.inv("call", "letter", "--timeout", "120", seconds=SLOW).out
        assert f"Dear customer, yours truly {version or ''}" in answer
        assert version or f"truly {self.version}'" not in answer.replace('"', "'")

    def findings(self) -> list[dict]:
        said = self.inv("doctor", "--json", seconds=SLOW, check=False)
        assert said.out.startswith("{"), said
        return json.loads(said.out)["findings"]

    def _open_folders(self) -> str:
        """Paste the hints for closed folders until there is none; returns all that `doctor` said."""
        said, pasted = "", set()
        while True:
            findings = self.findings()
            said += "".join(
                f"{one['slug']}: {one['wrong']} {one['evidence']} {one['facts']}\n" for one in findings
            )
            hints = {one["command"] for one in findings if one["slug"] == "host/folder_closed"}
            if not hints:
                print(said)
                return said
            assert not hints & pasted, f"the hint has not helped: {hints}"
            pasted |= hints
            for hint in hints:
                self.host.run(hint.removeprefix("sudo "))

    def _put_back(self, fresh: Paths) -> None:
        now = self.survey().states
        for path, state in fresh.states.items():
            if (path in fresh.above or OTHERS.search(path)) and path in now and now[path][:3] != state[:3]:
                self.host.run(f"chown -h {state.owner} {path} && chmod {state.mode} {path}")


def _is_named(damage: Damage, said: str) -> bool:
    """Whether `doctor` has named the path or one in it, also by the links `current` and `venv`."""
    path = re.sub(r"/releases(/\w+|$)", "/current", re.sub(r"/venvs(/\w+|$)", "/venv", damage.path))
    names = path, damage.path, path.removeprefix("/usr") or path
    is_counted = any(is_below(damage.path, tree) for tree in re.findall(r"more paths? in `(/[^`]+)`", said))
    return is_counted or any(is_below(named, one) for named in PATH.findall(said) for one in names)


def _was_repaired(damage: Damage, damaged: Paths, repaired: Paths) -> bool:
    """Whether a damaged path is no longer as the damage left it. Services write their own paths again."""
    path = damage.path
    if DATA.search(path) or OTHERS.search(path) or (damage.what in CONTENT and REWRITTEN.search(f"{path}/")):
        return False
    before, after = damaged.states.get(path), repaired.states.get(path)
    if damage.what == "empty" and before and before.kind == "d":
        return bool(repaired.children[path])
    return (before and (*before[:3], bool(before.size))) != (after and (*after[:3], bool(after.size)))


def _reaches_releases(damage: Damage) -> bool:
    """Whether an earlier release may be lost, which no repair can bring back."""
    return damage.what in CONTENT and bool(
        re.search(r"/rabbitry(/(releases|repair|history).*)?$", damage.path)
    )
