"""Workers on three hosts, the broker's among them: what is new comes host by host, and no task is lost."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import pairwise
from typing import Any

import pytest

from tests.support import ssh
from tests.support.docker import Result
from tests.support.failover.three_hosts import Three, stream

NAMES = ["w1", "w2", "w3"]
ENV, WORKER = "rolls", "stack-worker-default"
UP, PACE = 900, 10
VARIABLES = f"inventory/group_vars/{ENV}.yml"
DECISIONS = {
    "stack_bind": "0.0.0.0",
    "stack_tls": "off",
    "stack_longest_task": 60,
    "stack_queues": ["default"],
    "stack_workers": [{"name": "default", "queues": ["default"], "concurrency": 1}],
}
SOURCE = "application"
CODE = """\
from celery import Celery

app = Celery("shop")
app.config_from_object("stack_settings")


@app.task
def version() -> str:
    return "{}"
"""
# When the worker's process started, and when somebody saw it work; seconds since 1970.
RECORD = f"cat /run/rabbitry/started/{WORKER}.json; stat -c %.9Y /run/rabbitry/started/{WORKER}.json"
# The running process is none the wiser; the next one does not start.
BROKEN = f"/run/systemd/system/{WORKER}.service.d/broken.conf"
Record = Callable[[str, object], None]


class Rolls:
    """The three hosts, and what their workers did; `found` is what became of the last stream of tasks."""

    def __init__(self, site: ssh.Site) -> None:
        self.site = site
        self.decisions: dict[str, Any] = dict(DECISIONS)
        self.found: dict[str, Any] = {}

    @property
    def hosts(self) -> list[Any]:
        return self.site.hosts

    def prepare(self) -> None:
        one = dict.fromkeys(["brokers", "backends", "scheduler", "dashboard"], NAMES[:1])
        groups = {name: {"hosts": dict.fromkeys(hosts)} for name, hosts in {**one, "workers": NAMES}.items()}
        tree = {"vars": {"ansible_user": "ops"}, "children": {ENV: {"children": groups}}}
        self.site.write(f"inventory/{ENV}.yml", json.dumps({"all": tree}))
        self.site.run(["mkdir", SOURCE])
        self.write(1)
        self.decide(stack_app_source=f"{ssh.CLONE}/{SOURCE}", stack_app_module="shop")

    def write(self, version: int) -> None:
        """Change the application's source."""
        self.site.write(f"{SOURCE}/shop.py", CODE.format(version))

    def decide(self, **decisions: Any) -> None:
        self.decisions |= decisions
        self.site.write(VARIABLES, json.dumps(self.decisions))

    def inv(self, *words: str, check: bool = True) -> Result:
        return self.site.inv(*words, "--env", ENV, seconds=UP, check=check)

    def starts(self) -> dict[str, tuple[float, float]]:
        """When the worker of each host started, and when it was seen to work."""
        found = {}
        for name, host in self.site.targets.items():
            record, seen = host.run(RECORD).out.strip().rsplit("}", 1)
            found[name] = json.loads(record + "}")["since"], float(seen)
        return found

    @contextmanager
    def in_turn(self) -> Iterator[None]:
        """Let the block replace every worker under a stream of tasks: one after the other, and lose none."""
        before = self.starts()
        self.found = {}
        with stream(Three(self.site), NAMES[0], PACE, self.found):
            yield
        after = self.starts()
        assert all(after[name][0] > seen for name, (_, seen) in before.items()), (before, after)
        turns = sorted(after.values())
        assert all(seen <= start for (_, seen), (start, _) in pairwise(turns)), turns
        assert self.found["lost"] == [] and self.found["refused"] == 0, self.found


@pytest.fixture(scope="module")
def rolls() -> Iterator[Rolls]:
    with ssh.site("trixie", NAMES, label="rolls") as site:
        built = Rolls(site)
        built.prepare()
        yield built


@pytest.fixture(autouse=True)
def figures(rolls: Rolls, record_property: Record, request: pytest.FixtureRequest) -> Iterator[None]:
    rolls.found = {}
    yield
    if found := rolls.found:
        name = request.node.name.removeprefix("test_").replace("_", " ")
        numbers = found["sent"], len(found["lost"]), found["gap"]
        record_property("failover", (name, *map(str, numbers), ""))


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestHostByHost:
    """Each step leaves all of it running."""

    def test_the_first_run_sets_all_of_them_up(self, rolls: Rolls) -> None:
        assert "1 of 1 queues carried a task" in rolls.inv("up").text

    def test_a_rotated_password(self, rolls: Rolls) -> None:
        rolls.decide(stack_app_password="another-one-for-the-broker")
        with rolls.in_turn():
            rolls.inv("up")

    def test_a_deployed_release(self, rolls: Rolls) -> None:
        rolls.write(2)
        with rolls.in_turn():
            rolls.inv("deploy")

    def test_the_first_host_that_does_not_come_back_ends_it(self, rolls: Rolls) -> None:
        before = rolls.starts()
        rolls.site.targets["w2"].write(BROKEN, "[Service]\nExecStartPre=/bin/false\n")
        rolls.site.targets["w2"].run("systemctl daemon-reload")
        rolls.decide(stack_prefetch=5)
        with stream(Three(rolls.site), NAMES[0], PACE, rolls.found):
            said = rolls.inv("up", check=False)
        assert said.rc == 1 and f"service `{WORKER}` on w2 " in said.err, said
        assert "nothing was restarted on w3 yet" in said.err, said
        assert "./inv up" in said.err and "journalctl -u" in said.err, said
        after = {name: one for name, one in rolls.starts().items() if name != "w2"}
        assert after["w1"][0] > before["w1"][1] and after["w3"] == before["w3"], (before, after)
        assert rolls.found["lost"] == [] and rolls.found["refused"] == 0, rolls.found

    def test_as_long_as_it_is_broken_no_other_host_is_touched(self, rolls: Rolls) -> None:
        before = rolls.starts()
        said = rolls.inv("up", check=False)
        assert said.rc == 1 and f"service `{WORKER}` on w2 " in said.err, said
        assert {**rolls.starts(), "w2": None} == {**before, "w2": None}

    def test_the_next_run_does_what_is_left_and_no_more(self, rolls: Rolls) -> None:
        before = rolls.starts()
        rolls.site.targets["w2"].run(f"rm {BROKEN} && systemctl daemon-reload")
        rolls.inv("up")
        after = rolls.starts()
        assert after["w1"] == before["w1"]
        assert all(after[name][0] > before[name][1] for name in ("w2", "w3")), (before, after)
        rolls.inv("up")
        assert rolls.site.changed(ENV) == 0
        assert "checks passed" in rolls.inv("smoke").text
        assert "no problem found" in rolls.inv("doctor").text
