"""Makes random harmless changes on a healthy host, and checks that they and the servers are left alone.

TEST_CHANGES is the number of changes, and TEST_CHANGE_SEED chooses them.
"""

from __future__ import annotations

import os
import random
import shlex
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from tests.support import images
from tests.support.damage.rounds import AT_ONCE, SLOW, Rounds
from tests.support.docker import docker
from tests.support.wait import wait_until

PIDS = "ps -A -o pid=,args= | grep -E '[b]eam.smp.* -s rabbit |^ *[0-9]+ [^ ]*[r]edis-server |[/]epmd( |$)'"
DIVERTED = "/usr/bin/redis-benchmark"


class Change(NamedTuple):
    """A shell line, one that passes while the change is there, and a word of each true finding about it."""

    line: str
    proof: str = "true"
    subject: str = ""


@dataclass
class Harmless:
    """The changes for the stack of `rounds`. `run` runs a shell line as the administrator.

    `prefix` is that of Homebrew on a Mac, where the user owns everything.
    """

    rounds: Rounds
    run: Callable[..., object]
    prefix: str = ""
    number: int = 0

    def __post_init__(self) -> None:
        self.state = f"{self.prefix}/var/lib/rabbitry"
        self.broker = f"{self.prefix}/var/lib/rabbitmq/mnesia"
        self.redis = f"{self.prefix}/var/db/redis" if self.prefix else "/var/lib/redis"
        self.config = f"{self.prefix}/etc/rabbitmq"
        self.disk = f"{self.prefix}/disk" if self.prefix else "/srv/disk"
        # A plugin for a cloud may ask for the machine's metadata.
        host, image = self.rounds.host.name, images.ensure("trixie", ("iproute2",))
        beside = ("run", "--rm", f"--network=container:{host}", "--cap-add=NET_ADMIN", image)
        docker(*beside, "ip", "route", "replace", "unreachable", "169.254.0.0/16")

    def lines(self, command: str) -> list[str]:
        return self.run(command, seconds=SLOW).out.splitlines()

    def try_changes(self, default: int) -> None:
        """Apply the changes in rounds. Each round has every kind of change, as far as their number allows."""
        total = int(os.environ.get("TEST_CHANGES", default))
        chance = random.Random(int(os.environ.get("TEST_CHANGE_SEED", "1")))
        kinds = [self.copies, self.touches, self.links, self.flags, self.plugins, self.own_files, self.upkeep]
        kinds += [] if self.prefix else [self.packages, self.units, self.mounts]
        applied: list[Change] = []
        for done in range(0, total, AT_ONCE):
            for place in range(min(AT_ONCE, total - done)):
                self.number += 1
                offered = [one for one in kinds[place % len(kinds)]() if one not in applied]
                applied.append(chance.choice(offered or [*self.copies()]))
                print(applied[-1].line, flush=True)
                self.run(applied[-1].line, seconds=SLOW)
            self.assert_left_alone(applied)

    def assert_left_alone(self, changes: list[Change]) -> None:
        # Workers connect again after a restart by hand.
        wait_until(lambda: not self.rounds.inv("status", check=False).rc, 180, "the stack is healthy")
        pids = self.pids()
        self.assert_findings_are_true(changes)
        assert "needs a restart" not in self.rounds.inv("up", "--check", seconds=SLOW).text
        for words in (["up"], ["fix", "permissions", "--yes"], ["up", "--full"]):
            print(self.rounds.inv(*words, seconds=SLOW).text)
            assert self.pids() == pids, f"`{' '.join(words)}` has restarted a server"
        self.rounds.deploy()
        assert self.pids() == pids, "`deploy` has restarted a server"
        self.run(
            "rabbitmq-plugins -s list -e -m >/tmp/plugins; rabbitmqctl -s list_feature_flags >/tmp/flags"
        )
        undone = [one.line for one in changes if self.run(one.proof, check=False).rc]
        assert not undone, f"these changes were undone: {undone}"
        self.assert_findings_are_true(changes)

    def assert_findings_are_true(self, changes: list[Change]) -> None:
        subjects = {one.subject for one in changes} - {""}
        said = [(one["slug"], one["wrong"]) for one in self.rounds.findings()]
        untrue = [
            (slug, wrong)
            for slug, wrong in said
            if slug == "host/intrusion" or " lost" in wrong or not any(word in wrong for word in subjects)
        ]
        assert not untrue, untrue

    def pids(self) -> list[str]:
        found = [line.split()[0] for line in self.lines(PIDS)]
        assert len(found) >= 2, found
        return found

    def copies(self) -> Iterator[Change]:
        """Copies of the servers' files beside them, and notes in their folders."""
        folders = self.broker, self.redis, self.config, self.state
        for path in self.lines(
            f"find -H {' '.join(folders[:3])} -maxdepth 2 -type f ! -name '*copy*' | sort"
        ):
            if "/appendonlydir/" not in path:  # Redis renames these files
                copy = f"{path}.copy{self.number}"
                yield Change(f"cp {path} {copy}", f"test -f {copy}", copy)
        for folder in folders:
            note = f"{folder}/notes-copy{self.number}.txt"
            yield Change(f"echo moved > {note}", f"grep -q moved {note}", note)

    def touches(self) -> Iterator[Change]:
        """Declared files get a new time or inode, also after a restart that Rabbitry has no record of."""
        redis = f"{self.prefix}/etc" if self.prefix else "/etc/redis"
        for path in self.lines(f"ls {self.config}/rabbitmq*.conf {redis}/redis.conf"):
            yield Change(f"touch {path} # {self.number}")
            yield Change(f"cp -p {path} {path}.new && mv {path}.new {path} # {self.number}")
            if not self.prefix:
                unit = "redis-server" if path.startswith(redis) else "rabbitmq-server"
                yield Change(f"systemctl restart {unit} && touch {path} # {self.number}")

    def links(self) -> Iterator[Change]:
        """A folder moves to a larger disk, and a link stays."""
        folders = [
            self.state,
            f"{self.state}/data",
            self.broker,
            self.redis,
            f"{self.prefix}/var/log/rabbitmq",
        ]
        for folder in folders:
            target = f"{self.disk}/{folder.removeprefix(self.prefix).replace('/', '-')[1:]}"
            move = f"mkdir -p {self.disk} && mv {folder} {target} && ln -s {target} {folder}"
            yield Change(move, f"test -L {folder}")

    def flags(self) -> Iterator[Change]:
        """Each feature flag that the broker offers, the experimental ones too."""
        for line in self.lines("rabbitmqctl -s list_feature_flags"):
            name, state = line.split()
            if state == "disabled":
                enable = f"rabbitmqctl -q enable_feature_flag --experimental {name} </dev/null"
                yield Change(enable, f"grep -q '^{name}.*enabled' /tmp/flags")

    def plugins(self) -> Iterator[Change]:
        """Each plugin that the broker offers."""
        enabled = self.lines("rabbitmq-plugins -s list -e -m")
        for name in self.lines("rabbitmq-plugins -s list -m"):
            if name not in enabled:
                enable = f"rabbitmq-plugins -q enable {name}"
                yield Change(enable, f"grep -qx {name} /tmp/plugins", "enabled_plugins")

    def own_files(self) -> Iterator[Change]:
        """What an application writes into its data folder."""
        path = f"{self.state}/data/own{self.number}"
        made = {f"mkdir {path} && chmod {mode} {path}": f"-perm {mode}" for mode in ("2775", "1777", "500")}
        made |= {f"touch {path} && chmod {mode} {path}": f"-perm {mode}" for mode in ("666", "400", "2755")}
        made[f"touch {path} && chmod 664 {path} && ln {path} {path}.2"] = "-perm 664 -links 2"
        made[f"ln -s /etc/hostname {path}"] = "-type l"
        for line, test in made.items():
            as_application = line if self.prefix else f"runuser -u celery -- sh -c {shlex.quote(line)}"
            yield Change(as_application, f"find {path} -maxdepth 0 {test} | grep -q .")

    def upkeep(self) -> Iterator[Change]:
        """What the servers do with their own files, and objects for other programs."""
        cli = f'REDISCLI_AUTH="$(cd {self.rounds.clone} && ./inv secrets redis)" redis-cli'
        name = f"other{self.number}"
        yield Change(f"{cli} BGREWRITEAOF # {self.number}")
        yield Change(f"{cli} SAVE # {self.number}")
        yield Change(f"{cli} -n 15 SET {name} 1", f"{cli} -n 15 GET {name} | grep -q 1")
        yield Change(
            f"rabbitmqctl -q add_vhost {name}", f"rabbitmqctl -s list_vhosts | grep -qx {name}", name
        )
        log = f"{self.prefix}/var/log/rabbitmq/rabbit@localhost.log"
        yield Change(
            f"touch {log} && gzip -c {log} > {log}.{self.number}.gz", f"test -f {log}.{self.number}.gz", log
        )

    def packages(self) -> Iterator[Change]:
        """What administrators tell apt and dpkg."""
        for name in ("rabbitmq-server", "redis-server", "redis-tools", "erlang-base"):
            yield Change(f"apt-mark hold {name}", f"apt-mark showhold | grep -qx {name}")
        yield Change(f"dpkg-divert --local --rename {DIVERTED}", f"test ! -e {DIVERTED}")
        override = "dpkg-statoverride --update --add root adm 750 /usr/bin/redis-cli"
        yield Change(override, "test $(stat -c %G /usr/bin/redis-cli) = adm")

    def units(self) -> Iterator[Change]:
        """Drop-ins of the administrator's."""
        for unit in ("rabbitmq-server", "redis-server", "stack-worker-default"):
            path = f"/etc/systemd/system/{unit}.service.d/weight.conf"
            write = rf"printf '[Service]\nCPUWeight=200\n' > {path} && systemctl daemon-reload"
            yield Change(write, f"test -f {path}", path)

    def mounts(self) -> Iterator[Change]:
        """Somebody else's folder is mounted among the data."""
        for folder in (f"{self.state}/data", self.broker):
            share, point = f"/srv/share{self.number}", f"{folder}/share{self.number}"
            make = f"mkdir {share} {point} && touch {share}/a && chown -R someone: {share}"
            proof = f"mountpoint -q {point} && test $(stat -c %U {point}/a) = someone"
            yield Change(f"{make} && mount --bind {share} {point}", proof)
