"""The variables that decide where alerts go, and who reads its metrics."""

from __future__ import annotations

from .option import Option, list_of, number, port

ALERTS = {
    "failure_rise_percent": number("by how many points a task's share of failures must rise", 25, 10, 100),
    "wait_seconds": number("how long a task may wait in its queue", 900, minimum=30),
    "schedule_late_seconds": number("how long an entry of the schedule may be overdue", 300, minimum=60),
    "schedule_failures": number("how many runs of a frequent entry must fail in a row", 5),
    "new_dead_letters": number("how many dead letters within ten minutes are an alert", 20),
    "dead_letters": number("how many dead letters in all are an alert", 1000),
    "backup_copy_seconds": number("how long the command for a backup's copy may take", 7200, minimum=60),
    "host_silence_seconds": number("how long a host may give no answer", 300, minimum=30),
    "releases_differ_seconds": number("how long hosts may run different releases", 600, minimum=30),
    "ignore": list_of(
        "tasks, queues, entries of the schedule and checks without an alert",
        Option("a name, in which `*` stands for any text", example="shop.import_*"),
    ),
}

WATCH = {
    "stack_watch": Option(
        "whether each host runs the watcher, which sends alerts", type="bool", example="true"
    ),
    "stack_watch_notify": Option(
        "where alerts go",
        type="list",
        elements=Option("an address", form="notification", secret=True, example="mailto:ops@example.org"),
        empty=True,
        secret=True,
        example='["mailto:ops@example.org"]',
    ),
    "stack_watch_ping": Option(
        "a dead man's switch that the watcher calls every minute; empty for none",
        form="web address",
        empty=True,
        secret=True,
        example="https://hc-ping.com/UUID",
    ),
    "stack_alerts": Option(
        "other thresholds for alerts", type="dict", options=ALERTS, empty=True, example="{wait_seconds: 900}"
    ),
    "stack_dead_letter_limit": number("how many dead letters RabbitMQ keeps", 100000, maximum=10**9),
    "stack_watch_restart": Option(
        "whether the watcher restarts stalled workers", type="bool", example="true"
    ),
    "stack_metrics": Option("whether Prometheus reads the stack", type="bool", example="true"),
    "stack_watch_port": port("the watcher's metrics port", 9672),
}
