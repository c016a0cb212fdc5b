"""Runs on a host: lets publishers, and then workers, work by short turns, and prints what each did a second.

A machine's speed drifts within seconds, so contenders are stopped and continued five times a second. Reads
{"count": tasks, "password": that of Redis's default user, which opens every application's database,
"contenders": {name: {"publisher": its command line, "worker": its process group}}}.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Mapping

import redis

TURN = 0.2
# Seconds between two turns, in which the servers end what they began for the last one.
PAUSE = 0.03


def send_signal(groups: Iterable[int], what: signal.Signals) -> None:
    for group in groups:
        os.killpg(group, what)


def by_turns(groups: Mapping[str, int], done: Callable[[], int], count: int) -> dict[str, float]:
    """Continue each stopped process group in turn, until one has little left of `count`; then all of them.

    `done` counts what all have done together. Returns what each did a second.
    """
    tasks, seconds, order = dict.fromkeys(groups, 0), dict.fromkeys(groups, 0.0), list(groups)
    while max(tasks.values()) < 0.85 * count:
        for name in order:
            before, start = done(), time.monotonic()
            send_signal([groups[name]], signal.SIGCONT)
            time.sleep(TURN)
            send_signal([groups[name]], signal.SIGSTOP)
            seconds[name] += time.monotonic() - start
            time.sleep(PAUSE)
            tasks[name] += done() - before
        order.append(order.pop(0))
    send_signal(groups.values(), signal.SIGCONT)
    return {name: tasks[name] / seconds[name] for name in groups}


def publish(commands: Mapping[str, list[str]], count: int) -> dict[str, float]:
    """Each publisher stops itself when it is connected, and then prints a byte for each task."""
    with tempfile.TemporaryFile("ab") as sent:
        groups = {
            name: subprocess.Popen(command, stdout=sent, start_new_session=True).pid
            for name, command in commands.items()
        }
        for name, group in groups.items():
            assert os.WIFSTOPPED(os.waitpid(group, os.WUNTRACED)[1]), f"the publisher of {name} has ended"
        rates = by_turns(groups, lambda: os.fstat(sent.fileno()).st_size, count)
        for name, group in groups.items():
            assert os.waitpid(group, 0)[1] == 0, f"the publisher of {name} has failed"
    return rates


def main() -> None:
    asked = json.load(sys.stdin)
    count, contenders = asked["count"], asked["contenders"]
    client = redis.Redis(password=asked["password"])

    def results() -> int:
        # Results expire; the keys of Redis as a broker do not.
        return sum(database["expires"] for database in client.info("keyspace").values())

    def exact_results() -> int:
        # Keys of the record expire too, and some come and go. A search is too slow for each turn.
        each = (redis.Redis(password=asked["password"], db=int(name[2:])) for name in client.info("keyspace"))
        return sum(len({*one.scan_iter("celery-task-meta-*", 10_000)}) for one in each)

    workers = {name: one["worker"] for name, one in contenders.items()}
    send_signal(workers.values(), signal.SIGSTOP)
    wanted = exact_results() + count * len(workers)
    published = publish({name: one["publisher"] for name, one in contenders.items()}, count)
    ran = by_turns(workers, results, count)
    while exact_results() < wanted:
        time.sleep(TURN)
    print(json.dumps([published, ran]))


if __name__ == "__main__":
    main()
