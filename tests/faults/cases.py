"""What is done to a cluster, one thing after another."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from tests.faults import machine
from tests.faults.cluster import Cluster
from tests.support.docker import docker, inside
from tests.support.service import HostService
from tests.support.wait import pause

# Seconds for which a host is away, and an alarm is on.
AWAY, RAISED = 20, 10


Step = Callable[[Cluster], None]


@dataclass(frozen=True)
class Case:
    """What is done; `before` it the hosts are made ready for it."""

    strike: Step
    before: Step | None = None


def kill_broker(number: int) -> Step:
    return lambda cluster: cluster.kill(cluster.nodes[number - 1], "beam.smp")


def kill_worker(cluster: Cluster) -> None:
    """Kill a worker and its processes, all of which are in the middle of something."""
    cluster.host(cluster.nodes[2]).run("pkill -KILL -u celery -f 'celery -A ledger worker'")


def kill_beat(cluster: Cluster) -> None:
    host = cluster.host(cluster.active_beat())
    host.run(["kill", "-KILL", str(HostService(host, "stack-beat").pid())])


def stop_and_start(cluster: Cluster) -> None:
    """The container of the host that leads is killed, and comes back."""
    host = cluster.host(cluster.leader())
    docker("kill", host.name)
    pause(AWAY, "the host was away")
    docker("start", host.name)
    host.wait_booted()


def cut_off(cluster: Cluster) -> None:
    """Nothing comes or goes on the network of the host that leads, without a word to anybody."""
    host = cluster.host(cluster.leader())
    rules = [(chain, side) for chain, side in (("INPUT", "-i"), ("OUTPUT", "-o"))]
    for chain, side in rules:
        inside(host.name, "net", "iptables", "-I", chain, "!", side, "lo", "-j", "DROP")
    pause(AWAY, "the host was cut off")
    for chain, side in rules:
        inside(host.name, "net", "iptables", "-D", chain, "!", side, "lo", "-j", "DROP")


def alarm(on: str, off: str) -> Step:
    """An alarm of one broker, which stops whoever publishes anywhere, by `rabbitmqctl` with each."""

    def strike(cluster: Cluster) -> None:
        host = cluster.host(cluster.nodes[0])
        host.run(f"rabbitmqctl {on}")
        pause(RAISED, "the alarm was on")
        host.run(f"rabbitmqctl {off}")

    return strike


def configure(cluster: Cluster) -> None:
    """Another setting of the brokers, which restarts them one after the other."""
    cluster.decide(stack_disk_free_limit="250MB")


def rotate(cluster: Cluster) -> None:
    """Another password of the application's account at the broker, and one of Redis and its sentinels."""
    cluster.decide(stack_app_password="another-for-the-broker", stack_redis_password="another-for-redis")


def reboot_all(cluster: Cluster) -> None:
    """The containers of all hosts are killed at once, and come back."""
    names = [cluster.host(name).name for name in cluster.nodes]
    docker("kill", *names)
    docker("start", *names)
    for name in cluster.nodes:
        cluster.host(name).wait_booted()


CASES: dict[str, Case] = {
    "kill -9 of the broker that leads the queue": Case(
        lambda cluster: cluster.kill(cluster.leader(), "beam.smp")
    ),
    **{f"kill -9 of broker {number}": Case(kill_broker(number)) for number in (1, 2, 3)},
    "kill -9 of the Redis master": Case(lambda cluster: cluster.kill(cluster.redis_master(), "redis-server")),
    "kill -9 of a worker": Case(kill_worker),
    "kill -9 of the active beat": Case(kill_beat),
    "the leader's container is killed": Case(stop_and_start),
    "the leader's host is cut off from the network": Case(cut_off),
    "memory alarm": Case(
        alarm("set_vm_memory_high_watermark absolute 1MB", "set_vm_memory_high_watermark 0.4")
    ),
    "disk alarm": Case(alarm("set_disk_free_limit 100000GB", "set_disk_free_limit 200MB")),
    "a changed setting rolls through the brokers": Case(configure),
    "rotated passwords of broker and Redis": Case(rotate),
    # What this one needs is gone when the hosts start again.
    "a host's clock jumps an hour ahead and back": Case(machine.jump, machine.movable_clock),
    "all containers are killed at once": Case(reboot_all),
    # The last one: nothing puts the broker's data back.
    "a broker's disk is full": Case(machine.fill_disk, machine.small_disk),
}
