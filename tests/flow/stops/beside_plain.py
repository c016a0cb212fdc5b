"""Runs stream.py on a host, and compares what the stack's workers and the plain ones have done to it."""

from __future__ import annotations

import json
from pathlib import Path

import yaml

from tests.support import application, wait
from tests.support.checkout import CLONE, Checkout

HERE, SOURCE = Path(__file__).parent, "/srv/shop"
# A task is late once so many later ones have begun before it: more than a worker holds, half of the backlog.
LATE = 30
# In each of the three replacements, kombu may put the task that it is just reading from Redis at the end.
LATE_IN_REDIS = 3


def set_up(checkout: Checkout, broker: str, kind: str, pools: list[str]) -> None:
    host = checkout.host
    if not host.exists(SOURCE):
        # Beside the code, so that the stack's own set of packages serves.
        install = [f"{CLONE}/.venv/bin/uv", "pip", "install", "-q", "--no-deps", "--target", SOURCE]
        host.run([*install, "celery-batches"], env={"UV_SYSTEM_CERTS": "1"}, cwd=CLONE)
        host.copy_in(HERE / "shop.py", f"{SOURCE}/shop.py")
        host.copy_in(HERE / "stream.py", "/srv/stream.py")
        host.copy_in(Path(wait.__file__), "/srv/wait.py")
    decisions = {
        "stack_app_source": SOURCE,
        "stack_app_module": "shop",
        "stack_broker": broker,
        "stack_queues": pools,
        "stack_workers": [{"name": pool, "pool": pool, "concurrency": 2, "queues": [pool]} for pool in pools],
        "stack_beat_enabled": False,
        "stack_flower_enabled": False,
        **({"stack_queue_type": kind} if broker == "rabbitmq" else {}),
    }
    host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(decisions))
    checkout.inv("up", seconds=600)


def harm(sent: int, begun: list[int]) -> dict[str, int]:
    return {
        "lost": sent - len(set(begun)),
        "doubled": len(begun) - len(set(begun)),
        "late": sum(place - number > LATE for place, number in enumerate(dict.fromkeys(begun))),
    }


def compare(checkout: Checkout, broker: str, kind: str, pools: list[str]) -> None:
    """Assert that the stack loses, doubles and delays no more than a plain worker of each pool."""
    set_up(checkout, broker, kind, pools)
    words = application.command("python", "/srv/stream.py", CLONE, *pools)
    streams = json.loads(checkout.host.run(words, env={"KIND": kind}, seconds=600).out)
    found = {name: harm(*stream) for name, stream in streams.items()}
    print(found, {name: stream[0] for name, stream in streams.items()})
    allowed = {"late": LATE_IN_REDIS * (broker == "redis")}
    for pool in pools:
        ours, plain = found[pool], found[f"plain-{pool}"]
        assert all(ours[what] <= max(plain[what], allowed.get(what, 0)) for what in ours), found
