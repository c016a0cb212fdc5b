"""Runs the scenes of scenes.py in a Python, and says what each returns without its patch and with it."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_settings import celery_settings

from tests.support.celery_faults.library import LIB

SWITCH = "RABBITRY_PATCHES_OFF"
CLUSTER = {
    "CELERY_LOADER": "rabbitry_loader:Loader",
    "CELERY_BROKER_URL": ";".join(f"amqp://app:a%2Fb@{node}:5672/shop" for node in ("q1", "q2", "q3")),
    "CELERY_RESULT_BACKEND": "sentinel://:secret@r1:26380/0;sentinel://:secret@r2:26380/0",
    "RABBITRY_QUEUES": "default,math",
    "RABBITRY_QUEUE_TYPE": "quorum",
    "RABBITRY_EXCHANGE": "tasks",
    "PYTHONWARNINGS": "ignore",
}
# {patch: (what its scene in scenes.py returns without the patch, and with it)}
FAULTS = {
    "refused_commands": ("refused", "sent 1 by q2"),
    "confirm_timeout": (
        "hangs",
        ["is not confirmed, and may still run once", *["was not sent"] * 2, "sent", 2],
    ),
    "waiting_sends": ("lost", "sent"),
    "sentinel_port": ([6379, 6379], [6380, 6379]),
    "missing_user": ([None, None, None, None, "own"], [*["rabbitry-shop"] * 3, None, "own"]),
    "result_retries": (["lost", "lost", "lost"], ["stored", "stored", "lost"]),
    "renewed_holds": ([], [15, "ZADD", "unacked_index", "XX", ["held"]]),
    "delivery_limit": ([30, []], [20, []]),
    "running_tasks": ([], ["begun"]),
    "gathered_events": ([10, 10], [0, 1]),
    "countdown_prefetch": (8, 20),
    "short_mingle": ([True, True, True], [False, True, True]),
    "command_queue": ("refused", "listens at q2"),
    "delayed_delivery": (["q1", "q2", "q3"], ["q2"]),
    "exact_bindings": ([["bulk.mails", "mails"], ["mails"]], [["bulk.mails"], ["mails"]]),
    "missing_queues": (None, {"x-queue-type": "quorum"}),
    "short_countdowns": ("refused", [0, 5]),
    "retry_queue": (["default", "default"], ["math", "math"]),
    "retry_headers": (["customer", "x-death", "x-first-death-queue"], ["customer"]),
    "quorum_prefetch": (True, False),
    "shared_lock": (False, True),
}
# {another scene of sending.py: what it returns}
SENDS = {
    "closing_in_an_alarm": "is not confirmed, and may still run once",
    "silent_broker": ["is not confirmed, and may still run once", "sent", 2],
    "killed_home": ["was not sent", "sent", 1],
    "new_leader": ["sent", 1],
    "new_leader_with_timeout": ["is not confirmed, and may still run once", 1],
    "after_a_channel_error": ["sent", True],
    "options_assigned_late": [True, False],
    "own_retry_policy": "lost",
    "no_retry": "lost",
    "full_queue": True,
    "refusing_redis": ["sent", "sent", "fails", "fails"],
    "worker_with_tls": ["hangs", 1],
    "worker_with_read_timeout": ["is not confirmed, and may still run once", 1],
    "worker_with_timeout": ["is not confirmed, and may still run once", 1],
    "soft_limit_in_an_alarm": "closed",
    "reply_after_a_task": "sent",
    "reply_in_an_alarm": "hangs",
}
CASES = {
    **{name: (name, {}) for name in SENDS},
    **{name: (name, {}) for name in FAULTS},
    **{f"{name} off": (name, {SWITCH: name}) for name in FAULTS},
    **{
        name: (name, {})
        for name in ("refused_messages", "last_events", "settings_read_twice", "only_settings")
    },
    "unconfirmed_events": ("unconfirmed_events", {}),
    **{name: (name, {}) for name in ("lost_host", "backlog_after_countdowns")},
    "lost_host, RabbitMQ 3.10": ("lost_host", {"RABBITMQ": "3.10.8"}),
    "spawned_child": ("spawned_child", {}),
    "no retries": ("result_retries", {"SETTINGS": '{"result_backend_always_retry": false}'}),
    "own_transport": ("own_transport", {}),
    "redis": ("delivery_limit", {"CELERY_BROKER_URL": "redis://r1/15"}),
}


def play(python, folder, cases):
    """What the scenes of {name: (scene, variables)} tell, with the files of a cluster's host."""
    lib = shutil.copytree(LIB, folder / "lib", ignore=shutil.ignore_patterns("__pycache__"))
    settings = celery_settings(["default", "math"], brokers=3, master="stack", master_port=6380)
    (lib / "stack_settings.json").write_text(json.dumps(settings), encoding="utf-8")
    done = subprocess.run(
        [python, Path(__file__).with_name("scenes.py")],
        input=json.dumps(list(cases.values())),
        env={"PATH": "/usr/bin:/bin", "PYTHONPATH": str(lib), "PYTHONDONTWRITEBYTECODE": "1", **CLUSTER},
        capture_output=True,
        text=True,
        check=False,
        timeout=300,
    )
    assert done.returncode == 0, done.stderr
    return dict(zip(cases, json.loads(done.stdout), strict=True))
