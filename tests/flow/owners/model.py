"""A small model of projects on one stack: each step runs a command, and changes what the model expects."""

from __future__ import annotations

import copy
import json
import random
import re
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Literal

from tests.flow.owners.machine import (
    NAMES,
    PASSWORD_ALONE,
    PIECES,
    VISITOR,
    VISITORS_DATABASE,
    Holdings,
    Machine,
)
from tests.support.wait import wait_until

# `out`: it has a record, and is not in the stack. `servers`: only `dev` has set it up.
Phase = Literal["unknown", "out", "servers", "up"]
IN_STACK = ("servers", "up")
# (a file of a project, what makes its `up` fail): at the import, and when its services have started.
FAULTS = (
    ("notes.py", "\nraise ValueError('broken')\n"),
    (".rabbitry/settings.yml", "\nstack_programs: [{name: broken, command: 'false'}]\n"),
)
# The findings that `write` causes: a queue without a worker, and a task that always fails.
PLANTED = re.compile(r"parked|the task `notes\.park` failed")
TAGS = ("--tags=app", "--tags=workers", "--tags=app,workers,beat", "--skip-tags=workers", "--tags=redis")


@dataclass
class Model:
    machine: Machine
    chance: random.Random
    phases: dict[str, Phase] = field(default_factory=lambda: dict.fromkeys(NAMES, "unknown"))
    expected: dict[str, Holdings] = field(default_factory=lambda: {name: Holdings() for name in NAMES})
    backups: dict[str, dict[str, Holdings]] = field(default_factory=dict)
    done: list[str] = field(default_factory=list)
    counts: Counter[str] = field(default_factory=Counter)
    has_default_logins: bool = False

    def __post_init__(self) -> None:
        if self.is_managed:
            self.neighbour("")

    @property
    def is_managed(self) -> bool:
        """Whether the servers are somebody else's, so that no command deletes a key or a message."""
        return self.machine.servers == "managed"

    def step(self) -> None:
        """Take one of the possible steps; rare ones are likelier, and so are those that fill the stack."""
        possible = [(action, name) for name in NAMES for action in self._possible(name)]
        possible += [(self.on_found_servers, VISITOR)] * self.is_managed
        weights = [WEIGHTS.get(one.__name__, 1) / (1 + self.counts[one.__name__]) ** 2 for one, _ in possible]
        action, name = self.chance.choices(possible, weights)[0]
        self.counts[action.__name__] += 1
        self.done.append(f"{action.__name__} {name}")
        action(name)

    def _possible(self, name: str) -> list[Callable[[str], None]]:
        phase = self.phases[name]
        if phase == "unknown":
            return [self.init]
        always = [self.up, self.check, self.dev, self.delete, self.decline]
        always += [self.failed_up] * bool(self._others(name))
        if phase == "out":
            return always
        restores = [self.restore, self.restore_all] if self.backups else []
        tasks = [self.write, self.again, self.tags] if phase == "up" else []
        shared = [self.neighbour] if self.is_managed else [self.neighbour, self.default_logins]
        return [*always, self.backup, self.destroy, self.destroy_all, *restores, *tasks, *shared]

    def compare(self) -> None:
        """Every project has what the model expects, and its `status` is of itself alone."""

        def is_as_expected() -> bool:
            found = self.machine.holdings()
            assert found == self.expected, f"after {self.done}\nfound {found}\nexpected {self.expected}"
            return True

        wait_until(is_as_expected, 30, "the projects have what the model has")
        for name in (name for name, phase in self.phases.items() if phase != "unknown"):
            status = self.machine.run(name, "status --json", check=False)
            if self.phases[name] == "out":
                assert status.rc == 1 and not status.out, (self.done, status.text)
                continue
            found = json.loads(status.out)
            assert not [other for other in NAMES if other != name and other in status.out], self.done
            assert [one for one in found["faults"] if not PLANTED.search(one["message"])] == [], self.done
            assert [one["app"] for one in found["workers"]] == [name] * (self.phases[name] == "up"), self.done

    def init(self, name: str) -> None:
        if self.is_managed:
            self.machine.init(name, f"stack_vhost: {name}\n")
        else:
            self.machine.init(name, PIECES * (name == PASSWORD_ALONE))
        self.phases[name] = "out"

    def up(self, name: str) -> None:
        self.machine.run(name, "up")
        self.phases[name] = "up"
        self.write(name)

    def _others(self, name: str) -> list[str]:
        return [one for one in NAMES if one != name and self.phases[one] != "unknown"]

    def failed_up(self, name: str) -> None:
        """What a failed `up` has left outlasts another project's `up`, and goes with its own `destroy`."""
        with self.machine.broken(name, *FAULTS[self.counts["failed_up"] % 2]):
            assert self.machine.run(name, "up", check=False).rc == 1, self.done
            left = self.machine.installed(name)
            self.machine.run(other := self.chance.choice(self._others(name)), "up")
            assert left and self.machine.installed(name) == left, self.done
        self.phases[other] = "up"
        if self.chance.random() < 1 / 2:
            self.up(name)
        else:
            self.destroy(name)
            assert not self.machine.installed(name), self.done

    def tags(self, name: str) -> None:
        """A run with tags takes nothing from any project."""
        before = [*map(self.machine.installed, NAMES)]
        self.machine.play(self.chance.choice(TAGS), "-e", "rabbitry_full=true")
        assert [*map(self.machine.installed, NAMES)] == before, self.done

    def neighbour(self, name: str) -> None:
        """Another program writes into the database that the next project would get."""
        taken = self.machine.databases().values()
        db = next(db for db in range(1, 16) if db not in taken and f"database {db}" not in self.expected)
        self.machine.put_key(db, "kept", has_default_logins=self.has_default_logins)
        self.expected[f"database {db}"] = Holdings({"neighbour": "kept"})

    def on_found_servers(self, name: str) -> None:
        """`dev` uses the servers that were there, beside the stack; `destroy` deletes nothing in them."""
        text = f"{name}-{len(self.done)}"
        with self.machine.dev(name):
            self.machine.run(name, f"call notes.put {text} {text}")
        self.expected.setdefault(f"database {VISITORS_DATABASE}", Holdings()).keys[text] = text
        if self.chance.random() < 2 / 3:
            self.machine.run(name, "destroy --delete-data --yes")

    def default_logins(self, name: str) -> None:
        """Turn them on or off; they stay off while the project that they would lock out has a release."""
        is_undone = not self.has_default_logins and self.phases[PASSWORD_ALONE] == "up"
        option = "--no-default-logins" if self.has_default_logins else "--default-logins"
        done = self.machine.run(name, f"up --servers-only {option}", check=not is_undone)
        if is_undone:
            assert done.rc == 1 and f"off again, because `{PASSWORD_ALONE}`" in done.text, self.done
            # `status` names a failed `up` until the next one.
            self.machine.run(name, "up --servers-only")
        self.has_default_logins = option == "--default-logins" and not is_undone
        answer = self.machine.host.run("redis-cli ping", check=False).out
        assert ("PONG" in answer) == self.has_default_logins, self.done

    def check(self, name: str) -> None:
        self._changes_nothing(name, "up --check", 0)

    def decline(self, name: str) -> None:
        self._changes_nothing(name, self.chance.choice(["destroy --delete-data", "destroy --all"]), 0, 1)

    def _changes_nothing(self, name: str, words: str, *codes: int) -> None:
        before = self.machine.stored()
        done = self.machine.run(name, words, check=False)
        assert done.rc in codes and not re.search(r"\d changed", done.text), done.text
        assert self.machine.stored() == before, self.done

    def dev(self, name: str) -> None:
        if self.is_managed and self.phases[name] == "out":
            # Else `dev` would use the servers that answer, and not join the stack.
            self.machine.run(name, "up --servers-only")
        with self.machine.dev(name):
            self._put(name, self.expected[name].dev_files)
            words = self.chance.choice(["destroy --yes", "destroy --all --yes"])
            assert "while `dev`" in self.machine.run(name, words, check=False).text
        self.phases[name] = "up" if self.phases[name] == "up" else "servers"

    def write(self, name: str) -> None:
        self._put(name, self.expected[name].files)
        assert "ValueError" in self.machine.run(name, "call notes.park", check=False).text
        self.expected[name].messages += 1

    def _put(self, name: str, files: dict[str, str]) -> None:
        text = f"{name}-{len(self.done)}"
        for note in ("latest", text):
            self.machine.run(name, f"call notes.put {note} {text}")
            files[note] = self.expected[name].keys[note] = text

    def again(self, name: str) -> None:
        failures = json.loads(self.machine.run(name, "tasks --failed --json").out)["failures"]
        assert {one["app"] for one in failures} == {name}, self.done
        self.machine.run(name, "tasks --failed --again --yes")
        self.expected[name].messages += sum(one["kept"] for one in failures)

    def _files(self, name: str) -> dict[str, str]:
        """The data directory that backups have of a project; one that is out has none."""
        own = self.expected[name]
        return {"up": own.files, "servers": own.dev_files}.get(self.phases[name], {})

    def _keys(self, name: str) -> dict[str, str]:
        """The keys that backups and restores reach; at a managed Redis only those of the stack's projects."""
        return {} if self.is_managed and self.phases[name] not in IN_STACK else self.expected[name].keys

    def backup(self, name: str) -> None:
        place = f"/srv/backup-{len(self.done)}"
        self.machine.run(name, f"backup --to {place}")
        self.backups[place] = copy.deepcopy(
            self.expected | {one: Holdings(self._keys(one), self._files(one)) for one in NAMES}
        )

    def restore(self, name: str) -> None:
        self._restore(name, "", [name])

    def restore_all(self, name: str) -> None:
        self._restore(name, "--all", [one for one in NAMES if self.phases[one] != "unknown"])

    def _restore(self, name: str, option: str, meant: list[str]) -> None:
        place = self.chance.choice(sorted(self.backups))
        self.machine.run(name, f"restore {place} --yes {option}")
        for one in meant:
            self._keys(one).update(self.backups[place][one].keys)
            self._files(one).update(self.backups[place][one].files)
        if option and not self.is_managed:
            self.expected |= copy.deepcopy(self._unowned(place))

    def _unowned(self, place: str) -> dict[str, Holdings]:
        """What a backup has of other programs, in databases that no project has got since."""
        taken = {f"database {db}" for db in self.machine.databases().values()}
        return {one: kept for one, kept in self.backups[place].items() if one not in (*NAMES, *taken)}

    def destroy(self, name: str) -> None:
        self._destroy(name, "")
        self.phases[name] = "out"

    def delete(self, name: str) -> None:
        db, before = self.machine.databases()[name], self.expected[name]
        self._destroy(name, "--delete-data")
        self.phases[name], self.expected[name] = (
            "unknown",
            Holdings(messages=before.messages * self.is_managed),
        )
        if self.is_managed and before.keys:
            self.expected[f"database {db}"] = Holdings(dict(before.keys))
        assert not [line for line in self.machine.stored() if name in line], self.done

    def _destroy(self, name: str, option: str) -> None:
        """From its own folder, or by its name from another project's."""
        folder = self.chance.choice([one for one in NAMES if self.phases[one] != "unknown"])
        self.machine.run(folder, f"destroy --yes {option} {f'--app {name}' * (folder != name)}")

    def destroy_all(self, name: str) -> None:
        """From the project's folder, or from one that is no project's."""
        self.machine.run(self.chance.choice([name, ""]), "destroy --all --yes")
        if not self.is_managed:
            self.expected = {one: self.expected[one] for one in NAMES}
        for one in NAMES:
            own = self.expected[one]
            for note in own.files:
                assert self.machine.host.run(f"ls /var/backups/rabbitry-data/*/data-{one}/note:{note}").out
            self.phases[one] = "unknown" if self.phases[one] == "unknown" else "out"
            self.expected[one] = (
                replace(own, files={}) if self.is_managed else Holdings(dev_files=own.dev_files)
            )


WEIGHTS = {
    "init": 200,
    "up": 20,
    "failed_up": 12,
    "tags": 8,
    "backup": 4,
    "restore": 4,
    "restore_all": 4,
    "default_logins": 4,
    "on_found_servers": 4,
    "destroy_all": 0.05,
}
