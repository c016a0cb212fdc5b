"""No short cut says "unchanged" where Ansible would find a change, whatever the inventory reads."""

from __future__ import annotations

import json
import random
import sys
import time
from dataclasses import asdict
from functools import partial
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils import run_record

from rabbitry.ansible import logins, ssh_access
from rabbitry.deploy import code_change
from rabbitry.hosts import unchanged
from rabbitry.hosts.unchanged import ALL_BUT_SOURCES, HOST
from tests.unit.shared.playbooks.variable_sources import (
    WAYS,
    Project,
    encrypted,
    inline_vault,
    there_or_not,
    write,
)

pytestmark = pytest.mark.ci

GROUPS = ("brokers", "backends", "workers", "scheduler", "dashboard")
HERE = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
# Where the variable that has a value is written.
PLACES = ("plain", "vault", "inline vault", "linked folder")
STEPS = 4


class Team(Project):
    """A project with a variable for each (way, place). All reach the application, and the first the login."""

    def __init__(self, root: Path, monkeypatch: pytest.MonkeyPatch, chosen: list[tuple[str, str]]) -> None:
        super().__init__(root, monkeypatch)
        self.count = 0
        self.changes = {
            "a new file": lambda: there_or_not(self.source / "new.py", ""),
            "the code": lambda: write(self.source / "tasks.py", f"app = '{self.new()}'"),
            "the hosts' file": self.write_hosts,
            "a deployment that is rolled back in the folder": self.deploy_and_take_back,
        }
        self.write_hosts()
        (root / "linked").mkdir()
        (self.variables / "workers").mkdir()
        (self.variables / "workers/linked").symlink_to(root / "linked")
        for number, (way, place) in enumerate(chosen):
            path = root / f"values/key{number}"
            self.changes[f"what {way} reads"] = partial(self.change, way, path)
            self.changes[f"the text of {way} in a {place}"] = partial(self.write_variable, way, place, path)
            self.change(way, path)
            self.write_variable(way, place, path)
        used = {f"KEY{number}": f"{{{{ key{number} }}}}" for number in range(len(chosen))}
        settings = {
            "stack_app_source": str(self.source),
            "stack_app_module": "tasks",
            "stack_app_environment": {**used, "OF_HOST": "{{ of_host }}"},
            "ansible_interpreter_python_fallback": ["{{ key0 }}"],
        }
        write(self.variables / "workers/settings.yml", json.dumps(settings))

    def new(self) -> str:
        self.count += 1
        return f"s3cret{self.count}"

    def change(self, way: str, path: Path) -> None:
        WAYS[way].change(path, self.new())

    def write_hosts(self) -> None:
        hosts = {"hosts": {"localhost": {**HERE, "of_host": self.new()}}}
        write(self.environment.inventory, json.dumps(dict.fromkeys(GROUPS, hosts)))

    def write_variable(self, way: str, place: str, path: Path) -> None:
        file = self.variables / f"workers/{'linked/' * (place == 'linked folder')}{path.name}.yml"
        text = f"{path.name}: {json.dumps(f'{WAYS[way].template(path)} {{{{ {path.name}_end }}}}')}\n"
        text += f"{path.name}_end: {inline_vault(self.new()) if place == 'inline vault' else self.new()}"
        (encrypted if place == "vault" else write)(file, text)

    def deploy_and_take_back(self) -> None:
        write(self.source / "local_settings.py", self.new())
        if unchanged.are_inputs_unchanged(self.environment, ALL_BUT_SOURCES):
            code_change.find(self.environment, "app").remember(self.environment)
            unchanged.remember(self.environment, time.time(), ALL_BUT_SOURCES)
        (self.source / "local_settings.py").unlink()

    def digest(self) -> str:
        """What the host is sealed with."""
        return run_record.read(self.environment.state)["hosts"]["localhost"]["digest"]

    def up(self) -> tuple[dict, dict]:
        """Run Ansible as `up` does; returns the host's login and the application's variables."""
        began = time.time()
        answer, answers = self.play("site")
        unchanged.remember(self.environment, began, HOST)
        return answer.hosts[0]["login"], answers["environment"]

    def short_cuts(self) -> tuple[bool, bool, dict]:
        """Whether `up` and `deploy` would do without Ansible, and the kept logins."""
        up, deploy = (
            unchanged.are_inputs_unchanged(self.environment, part) for part in (HOST, ALL_BUT_SOURCES)
        )
        return up, deploy, logins.known(self.environment)

    def check(self, names: list[str], *, is_recorded: bool) -> None:
        """Make each of these changes, and compare what the short cuts say with what Ansible finds."""
        _, variables = self.up()
        for name in names:
            assert self.short_cuts()[:2] == (is_recorded, is_recorded), f"before a change of {name}"
            self.changes[name]()
            (up, deploy, known), sealed, before = self.short_cuts(), self.digest(), variables
            login, variables = self.up()
            assert not (up and self.digest() != sealed), f"`up` misses {name}"
            assert not ((up or deploy) and variables != before), f"`up` or `deploy` misses {name}"
            assert not known or asdict(known["localhost"]) == login, f"the kept logins miss {name}"
            assert variables == before or self.digest() != sealed, f"the roles' checksums miss {name}"


@pytest.mark.parametrize(
    "seed", [1, 2, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(3, 13))]
)
def test_random_changes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, seed: int) -> None:
    chance = random.Random(seed)
    # One way that is not recorded ends all short cuts, so most projects have none.
    ways = chance.sample([name for name, way in WAYS.items() if way.is_recorded], 3)
    is_recorded = seed % 4 != 0
    ways += (
        [] if is_recorded else [chance.choice([name for name, way in WAYS.items() if not way.is_recorded])]
    )
    chance.shuffle(ways)
    team = Team(tmp_path, monkeypatch, [(way, chance.choice(PLACES)) for way in ways])
    team.check(chance.sample(sorted(team.changes), STEPS), is_recorded=is_recorded)


def test_a_project_with_a_vault(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("OLDPWD", "/")
    team = Team(tmp_path, monkeypatch, [("env", "vault"), ("file", "linked folder")])
    changes = ["what env reads", "a deployment that is rolled back in the folder"]
    team.check([*changes, "the text of file in a linked folder"], is_recorded=True)
    monkeypatch.setenv("OLDPWD", "/another/terminal")
    assert all(team.short_cuts())
    state = team.environment.state
    assert "s3cret" not in (state / run_record.NAME).read_text()
    assert "s3cret" not in json.dumps(json.loads((state / ssh_access.FILE).read_text())["read"])
