"""Under a stream of tasks one host of three is cut off: the commands work, and the host catches up."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from dataclasses import astuple

import pytest

from tests.cluster import orders
from tests.support import ssh
from tests.support.failover.three_hosts import ENV, NAMES, Three
from tests.support.service import HostService
from tests.support.wait import wait_until

# The first host has Flower, the broker that clients are told first, and runs the release commands.
DOWN, *OTHERS = NAMES
NAMED = f"host {DOWN} cannot be reached"
CHANGE = 900
KEPT = "/var/lib/rabbitry/data/kept"
MIGRATED = "/srv/orders/migrated"
MIGRATION = f"""stack_app_release_commands: ["sh -c 'echo ran >>{MIGRATED}'"]\n"""

pytestmark = [pytest.mark.hosts, pytest.mark.long]


@pytest.fixture(scope="module")
def three() -> Iterator[Three]:
    with ssh.site("trixie", NAMES, label="down") as site:
        yield orders.set_up(site)


def run_release(three: Three, names: list[str], release: str) -> None:
    """Wait until the newest task on each of these hosts has run in this release."""

    def newest() -> list[str]:
        return [one[2] for name in names for one in orders.runs(three, name)[-1:]]

    wait_until(lambda: newest() == [release] * len(names), 180, f"tasks run in `{release}`", every=2)


def reading_commands_work(three: Three) -> None:
    status = three.inv("status", "--json", check=False)
    assert NAMED in status.err and set(json.loads(status.out)["releases"]) == set(OTHERS), status

    def nodes() -> bool:
        said = three.inv("nodes", "--json", check=False)
        assert NAMED in said.err and said.out, said
        return [one["state"] for one in json.loads(said.out)["nodes"]] == [
            "not running",
            "running",
            "running",
        ]

    wait_until(nodes, 180, "the cluster misses its node", every=5)
    smoke = three.inv("smoke", "--json", check=False)
    promises = json.loads(smoke.out)["promises"]
    # The master takes a minute to miss a replica.
    assert {one["name"] for one in promises if not one["kept"]} - {"the other redis follow the master"} == {
        f"every host can be reached: {DOWN}",
        "every node runs and every queue has its members and a leader",
    }, smoke
    assert sum(one["name"].startswith("a worker takes tasks") for one in promises) == len(OTHERS)
    backup = three.inv("backup", check=False)
    assert backup.rc == 1 and f"the applications' files on {DOWN}" in backup.err, backup
    assert NAMED in backup.err and "definitions, " in backup.out and " keys of Redis" in backup.out, backup
    for words in (("tasks", "orders.take"), ("dead-letters",), ("certificates",)):
        said = three.inv(*words, check=False)
        assert NAMED in said.err and "error:" not in said.err, said


def follow_hint(three: Three, verb: str) -> None:
    """The command is refused, and its hint does the work."""
    refusal = three.inv(verb, check=False)
    hint = f"./inv {verb} --env {ENV} --without {DOWN}"
    assert refusal.rc == 1 and NAMED in refusal.err and f"hint: {hint}\n" in refusal.err, refusal
    done = three.site.run(hint, seconds=CHANGE)
    assert f"host {DOWN} has been out of date" in done.err, done


def is_behind_for_another_controller(three: Three) -> bool:
    three.site.run(["rm", "-f", f".state/{ENV}/roster.json"])
    return f"host {DOWN} has been out of date" in three.inv("status", check=False).err


def test_the_commands_work_and_the_host_catches_up(
    three: Three, record_property: Callable[[str, object], None]
) -> None:
    for name in NAMES:
        three.site.targets[name].write(MIGRATED, "", mode="0666")
    with orders.stream(three) as figures:
        with orders.cut_off(three, DOWN):
            reading_commands_work(three)
            three.decide(orders.DECISIONS + MIGRATION)
            for release in ("second", "third"):
                orders.write_release(three, release)
                follow_hint(three, "deploy")
                run_release(three, OTHERS, release)
            assert [three.site.targets[name].read(MIGRATED).count("ran") for name in NAMES] == [0, 2, 0]
            follow_hint(three, "rollback")
            run_release(three, OTHERS, "second")
        wait_until(lambda: three.inv("nodes", check=False).rc == 0, 300, "the broker is back", every=10)
        assert is_behind_for_another_controller(three)
        orders.write_release(three, "second")
        assert f"host {DOWN} has caught up" in three.inv("up", seconds=CHANGE).out
        run_release(three, list(NAMES), "second")
        assert not is_behind_for_another_controller(three)
    record_property("down", ("one host cut off", *map(str, astuple(figures))))
    assert figures.sent and not figures.lost, figures


def test_a_new_controller_sees_and_changes_the_stack(three: Three) -> None:
    three.site.run(["rm", "-r", f".state/{ENV}"])
    with orders.cut_off(three, DOWN):
        assert NAMED in three.inv("describe", seconds=CHANGE).err
        refusal = three.inv("restart", "rabbitmq", "--without", DOWN, check=False)
        assert refusal.rc == 1 and "RabbitMQ is not restarted" in refusal.err, refusal
        three.decide(f"{orders.DECISIONS}stack_extra_queues: [{{name: invoices}}]\n")
        follow_hint(three, "up")
        assert "invoices" in three.site.targets[OTHERS[0]].run("rabbitmqctl -q list_queues -p app name").out
    wait_until(lambda: three.inv("nodes", "--json", check=False).out.count('"running"') == 3, 300, every=10)
    assert f"host {DOWN} has caught up" in three.inv("up", seconds=CHANGE).out
    wait_until(lambda: three.inv("nodes", check=False).rc == 0, 120, "the queue has all members", every=10)


def test_a_stack_is_changed_stopped_and_removed_without_a_host(three: Three) -> None:
    workers = {name: HostService(three.site.targets[name], "stack-worker-default") for name in NAMES}
    for name in NAMES:
        three.site.targets[name].run(["runuser", "-u", "celery", "touch", KEPT])
    three.inv("backup")
    with orders.cut_off(three, DOWN):
        for command in ("status", "doctor", "nodes"):
            timed = f"date +%s; ./inv {command} --env {ENV} 2>&1 | (grep -qF '{NAMED}' && date +%s; cat >&2)"
            said = three.site.run(timed, seconds=CHANGE)
            began, named = map(int, said.out.split())
            print(f"`{command}` named the host after {named - began} s, and ended after {said.seconds:.0f} s")
        three.site.targets[OTHERS[0]].run(["rm", KEPT])
        restored = three.inv("restore", "--yes", seconds=CHANGE)
        assert f"on {DOWN}, which cannot be reached; restore again" in restored.text, restored
        assert three.site.targets[OTHERS[0]].exists(KEPT)
        three.decide(f"{orders.DECISIONS}stack_extra_queues: [{{name: invoices}}, {{name: letters}}]\n")
        follow_hint(three, "topology")
        assert "letters" in three.site.targets[OTHERS[0]].run("rabbitmqctl -q list_queues -p app name").out
        stopped = three.inv("down", "--without", DOWN, seconds=CHANGE)
        assert f"the stack stays on {DOWN}" in stopped.err, stopped
        assert [name for name in NAMES if workers[name].pid()] == [DOWN]
        assert "definitions-" in three.inv("destroy", "--yes", "--without", DOWN, seconds=CHANGE).out
        assert [name for name in NAMES if three.site.targets[name].exists("/opt/rabbitry")] == [DOWN]
    three.inv("destroy", "--yes", seconds=CHANGE)
    assert not three.site.targets[DOWN].exists("/opt/rabbitry")
