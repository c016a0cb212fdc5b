"""A released cluster with classic queues is converted, and then loses brokers with each older Celery."""

from __future__ import annotations

import json
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import pytest

from tests.support import repository, ssh
from tests.support.docker import docker
from tests.support.failover.three_hosts import APPLICATION, CLOCK, ENV, NAMES, Three
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

RELEASED, UP = "289115d1", 1200
FOLDER = "/srv/orders"
DECISIONS = f"""
stack_bind: 0.0.0.0
stack_tls: only
stack_flower_enabled: false
stack_app_source: {APPLICATION}
stack_app_module: shop
stack_workers: [{{name: default, concurrency: 1}}]
"""
QUEUES = ("celery", "mails", "reports", "tasks.dead", "rabbitry.ticks")
KINDS = ("plain", "routed", "countdown", "short", "retried")
IN_APPLICATION = "set -a; . /etc/rabbitry/celery.env; cd /opt/rabbitry/current; python -"
BACKLOG = """
import shop
shop.app.send_task("shop.unknown", ["x" * 400_000], task_id="the-dead-one", ignore_result=True)
for number in range(1500):
    (shop.note if number % 2 else shop.mail).delay(f"waiting-{number}")
shop.note.apply_async(["waiting-later"], countdown=120)
"""


@pytest.fixture(scope="module")
def three() -> Iterator[Three]:
    """The hosts, set up by the released code with Celery 5.6; the controller then has today's code."""
    repository.needs_history(RELEASED)
    with ssh.site("trixie", NAMES, label="types") as site:
        with tempfile.TemporaryFile() as archive:
            subprocess.run(["git", "archive", RELEASED], cwd=repository.ROOT, stdout=archive, check=True)
            archive.seek(0)
            site.run("git rm -rq .")
            site.controller.run(["tar", "-x"], stdin=archive, user=ssh.USER, cwd=ssh.CLONE)
        site.run("git add -A")
        built = Three(site, brokers=NAMES, tls=True, celery="5.6.3")
        built.prepare()
        decide(built)
        site.controller.run(["rm", f"{APPLICATION}/clock.py"])
        site.controller.write(f"{APPLICATION}/shop.py", CLOCK.with_name("plain_shop.py").read_text("utf-8"))
        for host in site.targets.values():
            host.write(f"{FOLDER}/runs", "", mode="0666")
        built.inv("up", seconds=UP)
        site.run("git reset -q --hard")
        yield built


def decide(three: Three, more: str = "") -> None:
    three.site.write(f"inventory/group_vars/{ENV}.yml", DECISIONS + more)


def queues(three: Three, column: str = "type", name: str = NAMES[0]) -> dict[str, str]:
    listed = three.site.targets[name].run(f"rabbitmqctl -q list_queues -p app name {column} --formatter json")
    return {row["name"]: str(row[column]) for row in json.loads(listed.out)}


def are_all(three: Three, kind: str, names: tuple[str, ...] = QUEUES) -> bool:
    types = queues(three)
    return all(kind in types[name] for name in names)


def findings(three: Three, command: str) -> dict[str, str]:
    """{slug: its message and hint} of `status` or `doctor`."""
    said = json.loads(three.inv(command, "--json", check=False).out)
    return {found["slug"]: str(found) for found in said["faults" if command == "status" else "findings"]}


def assert_all_run(three: Three, numbers: set[str], among: tuple[str, ...] = NAMES) -> None:
    def missing() -> set[str]:
        runs = (three.site.targets[name].read(f"{FOLDER}/runs").split() for name in among)
        return numbers.difference(*runs)

    with suppress(AssertionError):
        wait_until(lambda: not missing(), 180, every=2)
    assert not missing(), f"{len(missing())} of {len(numbers)} have not run: {sorted(missing())[:20]}"


class Sender:
    """A program that sends all the time, as a web server does."""

    def __init__(self, three: Three, name: str) -> None:
        self.host = three.site.targets[name]

    def lines(self, outcome: str) -> set[str]:
        lines = map(str.split, self.host.read(f"{FOLDER}/sent").splitlines())
        return {words[1] for words in lines if words[1:] and words[0] == outcome}

    def wait_for_more(self, *outcomes: str, count: int = 50) -> None:
        def total() -> int:
            return sum(len(self.lines(outcome)) for outcome in outcomes)

        before = total()
        wait_until(lambda: total() >= before + count, 180, f"{count} more sends are {outcomes}", every=1)


@contextmanager
def sending(three: Three, name: str, prefix: str, kinds: tuple[str, ...] = KINDS) -> Iterator[Sender]:
    sender = Sender(three, name)
    sender.host.write(f"{FOLDER}/send.py", f"import shop\nshop.send({prefix!r}, {kinds!r})\n")
    sender.host.run(f"touch {FOLDER}/go; : >{FOLDER}/sent")
    sender.host.run(f"({IN_APPLICATION}; echo ended) <{FOLDER}/send.py >{FOLDER}/sent 2>{FOLDER}/errors &")
    try:
        sender.wait_for_more("returned", count=20)
        assert not sender.lines("refused")
        yield sender
    finally:
        sender.host.run(["rm", f"{FOLDER}/go"])
    wait_until(lambda: "ended" in sender.host.read(f"{FOLDER}/sent"), 120, "the sender has ended", every=1)
    print(f"{prefix}: {len(sender.lines('returned'))} returned, {len(sender.lines('refused'))} refused")


@contextmanager
def lost(three: Three, name: str, is_killed: bool) -> Iterator[None]:
    """Shut a host down until the block ends, or kill only its broker."""
    host = three.site.targets[name]
    if is_killed:
        host.run("systemctl kill -s KILL rabbitmq-server; systemctl stop rabbitmq-server", seconds=90)
    else:
        docker("stop", "-t", "90", host.name, seconds=150)
    try:
        yield
    finally:
        docker("start", host.name)
        host.wait_booted()
        host.run("systemctl start rabbitmq-server", seconds=240)


def others(name: str) -> tuple[str, ...]:
    return tuple(other for other in NAMES if other != name)


@pytest.mark.steps
class TestQueueTypes:
    def test_the_update_reports_the_classic_queues_and_leaves_them(self, three: Three) -> None:
        for _ in range(2):
            said = three.inv("up", seconds=UP).text
            assert "unreplicated classic queues" in said and "`stack_queue_type: quorum`" in said, said
        assert are_all(three, "classic")
        found = findings(three, "doctor")
        assert list(found) == ["rabbitmq/classic_queues", "rabbitmq/unencrypted_cluster"], found
        assert "`stack_queue_type: quorum`" in found["rabbitmq/classic_queues"]
        assert not findings(three, "status")

    def test_the_hint_converts_them_with_their_tasks(self, three: Three) -> None:
        hosts = three.site.targets.values()
        for host in hosts:
            host.run(["touch", f"{FOLDER}/slow"])
        three.site.targets[NAMES[0]].run(IN_APPLICATION, stdin=BACKLOG)
        wait_until(lambda: queues(three, "messages")["tasks.dead"] == "1", 120, "a dead letter", every=2)
        decide(three, "stack_queue_type: quorum\nstack_cluster_tls: false\n")
        with sending(three, NAMES[0], "converted", ("plain", "routed", "countdown")) as sender:
            assert "unreplicated" not in three.inv("up", seconds=UP).text
            sender.wait_for_more("returned")
        assert are_all(three, "quorum")
        lengths = queues(three, "messages")
        assert int(lengths["celery"]) > 100 and not [name for name in lengths if "converting" in name]
        for host in hosts:
            host.run(["rm", f"{FOLDER}/slow"])
        waiting = {f"waiting-{number}" for number in (*range(1500), "later")}
        assert_all_run(three, waiting | sender.lines("returned"))
        assert "the-dead-one" in three.inv("dead-letters", "--json", check=False).out
        three.inv("dead-letters", "--all", "--drop", "--yes")
        assert not any(slug.startswith("rabbitmq/") for slug in findings(three, "doctor"))
        three.inv("up", "--full", seconds=UP)
        assert three.changed() == 0

    # Each Celery loses a host and the second broker's process, and each broker is lost.
    @pytest.mark.parametrize(("celery", "names"), [("5.6.3", NAMES[:2]), ("5.5.3", NAMES[1:])])
    def test_tasks_run_while_any_broker_is_lost(
        self, three: Three, celery: str, names: tuple[str, ...]
    ) -> None:
        three.pin(celery)
        decide(three)
        three.inv("up", seconds=UP)
        assert are_all(three, "quorum")
        for name in names:
            with sending(three, others(name)[0], f"{celery}-{name}") as sender:
                with lost(three, name, is_killed=name == NAMES[1]):
                    before = sender.lines("returned")
                    sender.wait_for_more("returned", count=100)
                    # The lost host's file cannot be read, and a worker there may run on.
                    if name != NAMES[1]:
                        assert_all_run(three, sender.lines("returned") - before, others(name))
                sender.wait_for_more("returned")
            assert_all_run(three, sender.lines("returned"))
            wait_until(lambda: three.inv("nodes", check=False).rc == 0, 300, "the cluster is whole", every=5)

    def test_an_older_celery_gets_classic_queues_only_when_asked(self, three: Three) -> None:
        three.pin("5.4.0")
        refusal = three.inv("up", seconds=UP, check=False)
        assert refusal.rc == 1 and "`stack_queue_type: classic`" in refusal.err, refusal
        decide(three, "stack_queue_type: classic\n")
        said = three.inv("up", seconds=UP).err
        assert said.index("Celery before 5.5 cannot use quorum queues") < said.index("Application"), said
        assert are_all(three, "classic", QUEUES[:3])

    def test_with_classic_queues_each_send_that_returned_runs_later(self, three: Three) -> None:
        homes = three.site.targets[NAMES[0]].run("rabbitmqctl -q list_queues -p app name pid").out
        [home] = (name for name in NAMES if f"\ncelery\t<rabbit@{three.addresses[name]}." in homes)
        for is_killed in (True, False):
            # A retry whose send fails is an error of its task.
            with sending(three, others(home)[0], f"5.4-{is_killed}", KINDS[:-1]) as sender:
                with lost(three, home, is_killed):
                    # RabbitMQ takes many seconds to refuse a task for a node that was killed.
                    sender.wait_for_more("refused", count=3 if is_killed else 50)
                    found = findings(three, "status")
                    assert "`celery`" in found["rabbitmq/queue_down"], found
                    assert not found.keys() & {"celery/worker_down", "celery/queue_not_consumed"}, found
                    said = three.inv("status", check=False)
                    assert "an unknown number of tasks wait in `celery`" in said.out, said
                sender.wait_for_more("returned")
            assert_all_run(three, sender.lines("returned"))
            wait_until(lambda: three.inv("nodes", check=False).rc == 0, 300, "the cluster is whole", every=5)
