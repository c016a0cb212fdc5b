"""Measures each command on a small and a large stack, beside `rabbitmqctl` or beside `status`."""

from __future__ import annotations

import argparse
import json
import os
import statistics
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import yaml

from tests.bench import shared
from tests.support import contained
from tests.support.checkout import ENVIRONMENT
from tests.support.contained import Contained
from tests.support.docker import run

Seconds = dict[str, list[float]]
BY_HAND, STATUS = "rabbitmqctl, three calls", "status"
RABBITMQCTL = """
rabbitmqctl add_vhost hand && echo by-hand | rabbitmqctl add_user hand
rabbitmqctl set_permissions -p hand hand '.*' '.*' '.*'
"""
UNDO = "rabbitmqctl delete_user hand && rabbitmqctl delete_vhost hand"
# {a job: the ratio that is wanted}. Each of these adds one user and one virtual host.
CHANGES = {"topology": 1.5, "up": 2.0, "site.yml": 3.0}
LOOKS = {"tasks": 2.0, "describe": 2.0, "doctor": 2.0, "topology --plan": 2.0}
OTHERS = ("up", "up --check", "smoke", "backup", "logs", "schedule", "secrets", "nodes", "env")


def main(arguments: Sequence[str]) -> int:
    parser = shared.parser("commands", __doc__, 3)
    parser.add_argument("--sizes", type=int, nargs="+", default=[20, 200], help="numbers of users and vhosts")
    parser.add_argument("--compose", action="store_true", help="measure a stack in containers instead")
    options = parser.parse_args(arguments)
    if options.compose and (options.ssh or options.beside):
        parser.error("--compose goes with neither --ssh nor --beside")
    with shared.measuring(), in_containers() if options.compose else on_hosts(options) as stacks:
        for size in sorted(options.sizes):
            print(table(size, *measure(stacks, size, options.repeat)), end="\n\n", flush=True)
    print(f"on {options.suite}, {os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}")
    return 0


def with_users(size: int) -> dict[str, object]:
    """The variables for that many further users, each with a virtual host of its own."""
    names = [f"team{number}" for number in range(size)]
    rights = {"configure": ".*", "write": ".*", "read": ".*"}
    return {
        "stack_vhosts": [{"name": name} for name in names],
        "stack_users": [{"name": name, "permissions": [{"vhost": name, **rights}]} for name in names],
    }


@dataclass
class OnHost:
    """A site whose inventory has `size` further users."""

    site: shared.Site
    size: int = 0

    def declare(self, size: int) -> None:
        self.size = size
        self.site.controller.write(self.site.variables, json.dumps(with_users(size)))

    def seconds(self, job: str) -> float:
        site = self.site
        if job == BY_HAND:
            took = site.host.run(["sh", "-ec", RABBITMQCTL], env=ENVIRONMENT).seconds
            site.host.run(UNDO, env=ENVIRONMENT)
            return took
        by_hand = [".venv/bin/ansible-playbook", "-i", f"inventory/{site.name}.yml", "playbooks/site.yml"]
        return (site.run(by_hand) if job == "site.yml" else site.inv(*job.split())).seconds


@dataclass
class InContainers:
    """The same for a stack in containers of this machine."""

    stack: Contained
    size: int = 0

    def declare(self, size: int) -> None:
        self.size, path = size, self.stack.variables
        path.write_text(json.dumps(yaml.safe_load(path.read_text()) | with_users(size)))

    def seconds(self, job: str) -> float:
        if job == BY_HAND:
            took = self.stack.exec("rabbitmq-server", "sh", "-ec", RABBITMQCTL).seconds
            self.stack.exec("rabbitmq-server", "sh", "-ec", UNDO)
            return took
        if job == "site.yml":
            # The commands give an inventory outside of the checkout a name and a state of its own.
            own = [
                f"RABBITRY_ENV={self.stack.environment.name}",
                f"RABBITRY_STATE={self.stack.environment.state}",
            ]
            words = ["ansible-playbook", "-i", str(self.stack.inventory), "playbooks/site.yml"]
            return run(["env", *own, *words], seconds=contained.UP).seconds
        return self.stack.inv(*job.split(), seconds=contained.UP).seconds


@contextmanager
def on_hosts(options: argparse.Namespace) -> Iterator[list[OnHost]]:
    with shared.sites(options) as sites:
        yield [*map(OnHost, sites)]


@contextmanager
def in_containers() -> Iterator[list[InContainers]]:
    with contained.held_images(), tempfile.TemporaryDirectory() as folder:
        stack = Contained.write(Path(folder), stack_runs_on="compose")
        try:
            yield [InContainers(stack)]
        finally:
            stack.forget()


def measure(stacks: Sequence[OnHost | InContainers], size: int, repeat: int) -> list[Seconds]:
    """For each stack the seconds of each job, `repeat` times by turns. The looks follow an `up`."""
    for stack in stacks:
        stack.declare(size)
        stack.seconds("up")
    found: list[Seconds] = [defaultdict(list) for _ in stacks]
    for turn in range(1, repeat + 1):
        for job in (STATUS, *LOOKS, *OTHERS, BY_HAND):
            for stack, seconds in zip(stacks, found, strict=True):
                seconds[job].append(stack.seconds(job))
        for job in ("topology", "site.yml", "up"):
            for stack, seconds in zip(stacks, found, strict=True):
                stack.declare(stack.size + 1)
                seconds[f"one more user by {job}"].append(stack.seconds(job))
        print(f"{size} users, turn {turn} of {repeat}: done", file=sys.stderr, flush=True)
    return found


def table(size: int, seconds: Seconds, before: Seconds | None = None) -> str:
    """The medians and their ratios, for people; `before` are the seconds of an earlier commit."""
    changes = {f"one more user by {job}": goal for job, goal in CHANGES.items()}
    lines = [f"{f'{size} users and virtual hosts':<30} {'median':>7} {'ratio':>6} {'goal':>5}"]
    lines[0] += f" {'earlier':>8} {'now / earlier':>14}" if before else ""
    for base, goals in ((BY_HAND, changes), (STATUS, LOOKS | dict.fromkeys(OTHERS, 0.0))):
        for job, goal in {base: 0.0, **goals}.items():
            now = statistics.median(seconds[job])
            line = f"{job:<30} {now:>5.1f} s {now / statistics.median(seconds[base]):>6.2f} {goal or '':>5}"
            if before:
                then = statistics.median(before[job])
                line += f" {then:>6.1f} s {now / then:>14.2f}"
            lines.append(line)
    return "\n".join(lines)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
