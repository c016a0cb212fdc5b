"""Three hosts that carry everything get newer packages one after the other, and no task is lost."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from itertools import pairwise
from pathlib import Path
from typing import Any

import pytest

from tests.support import ssh
from tests.support.checkout import Checkout
from tests.support.docker import Result
from tests.support.failover.three_hosts import Three, stream
from tests.support.hosts import Host

NAMES = ["u1", "u2", "u3"]
ENV, UP, QUICK, PACE = "newer", 1200, 300, 10
BUILD = Path("tests/support/repack.sh"), Path(__file__).with_name("newer_repository.sh")
SOURCE = "Types: deb\nURIs: http://{}:8099\nSuites: {}/\nTrusted: yes\n"
GROUPS = ("brokers", "backends", "workers", "scheduler", "dashboard")
PACKAGES = ("rabbitmq-server", "erlang-base", "erlang-crypto", "redis-server", "redis-tools")
# Those that are asked for; the others follow them.
MOVED = ("rabbitmq-server", "erlang-base", "redis-server")
# What systemd writes down when it begins to stop a unit, and when one has started.
STOPPING, STARTED = "de5b426a63be47a7b6ac3eaac82e2f6f", "39f53479d3a045ac8e11786248231fbf"
BROKEN = "/run/systemd/system/rabbitmq-server.service.d/broken.conf"
Record = Callable[[str, object], None]


def serve(host: Host) -> None:
    """Let a host have repositories with newer packages than Debian's."""
    script = "".join(path.read_text(encoding="utf-8") for path in BUILD)
    host.run(["bash", "-s"], stdin=script, seconds=300)


def offer(host: Host, repository: str, place: str = "controller") -> None:
    """Make one of them a source of this host's."""
    host.write(f"/etc/apt/sources.list.d/{repository}.sources", SOURCE.format(place, repository))


@pytest.fixture(scope="module")
def site() -> Iterator[ssh.Site]:
    with ssh.site("trixie", NAMES, label="newer") as site:
        serve(site.controller)
        groups = {group: {"hosts": dict.fromkeys(NAMES)} for group in GROUPS}
        tree = {"vars": {"ansible_user": "ops"}, "children": {ENV: {"children": groups}}}
        site.write(f"inventory/{ENV}.yml", json.dumps({"all": tree}))
        site.write(f"inventory/group_vars/{ENV}.yml", "stack_bind: 0.0.0.0\nstack_tls: off\n")
        yield site


def inv(site: ssh.Site, *words: str, check: bool = True) -> Result:
    return site.inv(*words, "--env", ENV, seconds=UP, check=check)


def installed(host: Host, *packages: str) -> dict[str, str]:
    """The versions of these packages on a host."""
    asked = ["dpkg-query", "-W", "-f", "${Package} ${Version}\\n", *packages]
    return dict(line.split() for line in host.run(asked).out.splitlines())


def versions(site: ssh.Site) -> dict[str, dict[str, str]]:
    """The versions of the packages by host."""
    return {name: installed(host, *PACKAGES) for name, host in site.targets.items()}


def brokers(site: ssh.Site, ending: str) -> dict[str, bool]:
    """Whether the version of each host's RabbitMQ ends like this."""
    return {name: one["rabbitmq-server"].endswith(ending) for name, one in versions(site).items()}


def downs(site: ssh.Site, unit: str, since: float = 0) -> list[tuple[float, float, str]]:
    """From when until when a unit was down, and on which host, by the kernel's time, which all share."""
    found = []
    for name, host in site.targets.items():
        asked = f"journalctl -o json UNIT={unit}.service MESSAGE_ID={STOPPING} MESSAGE_ID={STARTED}"
        marks = [
            (int(one["__MONOTONIC_TIMESTAMP"]) / 1e6, one["MESSAGE_ID"])
            for one in map(json.loads, host.run(asked).out.splitlines())
        ]
        found += [
            (before, after, name)
            for (before, kind), (after, _) in pairwise(marks)
            if kind == STOPPING and before > since
        ]
    return sorted(found)


def moves(said: str) -> set[tuple[str, ...]]:
    """Host, package, the version before and the one after, as `up` tells them."""
    rows = (tuple(line.split()) for line in said.splitlines())
    return {row for row in rows if len(row) == 4 and row[0] in NAMES and row[1] in MOVED}


def in_turn(found: list[tuple[float, float, str]]) -> bool:
    """Whether each host was down once, and was back before the next one went."""
    names = sorted(name for _, _, name in found)
    return names == NAMES and all(up <= down for (_, up, _), (down, _, _) in pairwise(found))


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestUpgrade:
    """Each step leaves all of it running."""

    def test_a_first_run_has_nothing_to_move(self, site: ssh.Site) -> None:
        # Lists that came with the host may be days old.
        inv(site, "up", "--upgrade")
        assert "no installed package has a newer version" in inv(site, "up", "--upgrade").out
        assert site.changed(ENV) == 0

    def test_a_check_says_what_would_move_and_changes_nothing(self, site: ssh.Site) -> None:
        for host in site.targets.values():
            offer(host, "first")
        before, lists = versions(site), site.targets["u1"].run(["ls", "/var/lib/apt/lists"]).out
        said = inv(site, "up", "--upgrade", "--check", "--limit", "u1").out
        assert moves(said) == {
            ("u1", name, before["u1"][name], f"{before['u1'][name]}+newer1") for name in MOVED
        }
        assert versions(site) == before
        assert site.targets["u1"].run(["ls", "/var/lib/apt/lists"]).out == lists

    def test_it_rolls_under_a_stream_of_tasks(self, site: ssh.Site, record_property: Record) -> None:
        before = versions(site)
        told: dict[str, Any] = {}
        with stream(Three(site), NAMES[0], PACE, told):
            said = inv(site, "up", "--upgrade").out
        assert {host for host, *_ in moves(said)} == set(NAMES), said
        figures = told["sent"], len(told["lost"]), told["gap"], "-"
        record_property("failover", ("packages upgraded", *map(str, figures)))
        assert versions(site) == {
            name: {package: f"{one}+newer1" for package, one in old.items()} for name, old in before.items()
        }
        for unit in ("rabbitmq-server", "redis-server"):
            assert in_turn(found := downs(site, unit)), found
        assert told["lost"] == [] and told["refused"] == 0, told
        assert "no problem found" in inv(site, "doctor").text

    def test_the_first_host_that_does_not_come_back_ends_it(self, site: ssh.Site) -> None:
        for host in site.targets.values():
            offer(host, "second")
        u2 = site.targets["u2"]
        u2.write(BROKEN, "[Service]\nExecStartPre=/bin/false\n")
        u2.run(["systemctl", "daemon-reload"])
        said = inv(site, "up", "--upgrade", check=False)
        assert said.rc == 1 and "rabbitmq-server` on u2 " in said.err, said
        assert "nothing was restarted on u3 yet" in said.err, said
        assert brokers(site, "+newer2") == {"u1": True, "u2": True, "u3": False}

    def test_the_next_run_goes_on_from_there(self, site: ssh.Site) -> None:
        u2 = site.targets["u2"]
        u2.run(["rm", BROKEN])
        u2.run(["systemctl", "daemon-reload"])
        began = max(after for _, after, _ in downs(site, "rabbitmq-server"))
        inv(site, "up", "--upgrade")
        assert all(brokers(site, "+newer2").values())
        *others, (gone, _, last) = downs(site, "rabbitmq-server", began)
        assert last == "u3" and {name for _, _, name in others} == {"u2"}, (others, last)
        assert all(back <= gone for _, back, _ in others)
        inv(site, "up", "--upgrade")
        assert site.changed(ENV) == 0
        assert "checks passed" in inv(site, "smoke").text


@pytest.mark.hosts
@pytest.mark.long
def test_one_host_without_an_init_system_runs_what_is_new() -> None:
    """Packages start nothing there: who runs with the old files is replaced all the same."""
    processes = ["pgrep", "-x", "beam.smp|redis-server|epmd"]
    packages = ("rabbitmq-server", "erlang-base", "redis-server", "supervisor")
    with Checkout.fresh("newer", "trixie", "noinit", bare=True) as checkout:
        host = checkout.host
        serve(host)
        checkout.inv("up", "--upgrade", seconds=UP)
        before, pids = installed(host, *packages), set(host.run(processes).out.split())
        offer(host, "first", "127.0.0.1")
        said = checkout.inv("up", "--upgrade", seconds=UP).out
        assert [name for name in packages if f"{before[name]}+newer1" not in said] == []
        assert installed(host, *packages) == {name: f"{one}+newer1" for name, one in before.items()}
        now = set(host.run(processes).out.split())
        assert len(now) == len(pids) == 3 and not now & pids
        checkout.inv("up", "--upgrade", seconds=UP)
        assert checkout.changed() == 0
        assert "checks passed" in checkout.inv("smoke", seconds=QUICK).text
