"""The settings of alerts, metrics and daily backups."""

from __future__ import annotations

from dataclasses import replace

from ...module_utils.stack.model_settings import AlertLimits
from .option import Option, list_of, number
from .ports import WATCHER
from .setting import Setting, port_setting

# Hosts need the defaults and have no schema, so the numbers are in module_utils/stack/model_settings.py.
ALERTS = {
    "failure_rise_percent": number(
        "by how many percentage points a task's failure rate must rise to cause an alert",
        example=25,
        minimum=10,
        maximum=100,
    ),
    "wait_seconds": number(
        "how many seconds a task may wait in its queue before you get an alert", example=900, minimum=30
    ),
    "schedule_late_seconds": number(
        "how many seconds a periodic task may be late before you get an alert", example=300, minimum=60
    ),
    "schedule_failures": number(
        "how many times in a row a frequent periodic task must fail to cause an alert", example=5
    ),
    "new_dead_letters": number("how many new dead letters within ten minutes cause an alert", example=20),
    "dead_letters": number("how many dead letters in total cause an alert", example=1000),
    "backup_copy_seconds": number(
        "how many seconds copying a backup may take before you get an alert", example=7200, minimum=60
    ),
    "host_silence_seconds": number(
        "how many seconds a host may be unreachable before you get an alert", example=300, minimum=30
    ),
    "releases_differ_seconds": number(
        "how many seconds hosts may run different releases before you get an alert", example=600, minimum=30
    ),
    "outside_workers": number(
        "how many workers that are not the stack's may consume each of its queues", example=2, minimum=0
    ),
    "ignore": list_of(
        "tasks, queues, schedule entries and checks that never cause an alert",
        Option("a name, in which `*` stands for any text", example="shop.import_*"),
    ),
}
DIRECTORY = "/var/backups/rabbitry"
BACKUP = {
    "at": Option(
        "the time of day at which the backup is made",
        default="03:15",
        type="raw",
        form="time of day",
        shape="str",
        example='"03:15"',
    ),
    "directory": Option(
        "the host's directory for backups", default=DIRECTORY, form="absolute path", example=DIRECTORY
    ),
    "days": number("how many daily backups to keep", default=7),
    "weeks": number("how many weekly backups to keep", default=4, minimum=0),
    "months": number("how many monthly backups to keep", default=6, minimum=0),
    "key": Option("a file on your machine with the encryption key", type="path", example="~/backup.key"),
    "command": Option(
        "a shell command that copies the backup directory, `$1`, off the host",
        lines=True,
        secret=True,
        example="""'rsync -a "$1" nas:/backup/'""",
    ),
}

WATCH = {
    "stack_watch_notify": Setting(
        "the addresses that alerts are sent to",
        [],
        elements=Option("an address", form="notification", secret=True, example="mailto:ops@example.org"),
        secret=True,
        example='["mailto:ops@example.org"]',
        more='Each problem is sent once: `["mailto:ops@example.org", "https://example.org/hook"]`, also '
        "with `slack:` or `apprise:` before the URL. Secret addresses belong in a vault.",
    ),
    "stack_alerts": Setting(
        "your own thresholds for alerts",
        {},
        options={key: replace(option, default=getattr(AlertLimits, key)) for key, option in ALERTS.items()},
        example="{wait_seconds: 900}",
        shape="dict[str, int]",
        more="Example: `{wait_seconds: 900, ignore: [shop.import_*]}`.",
    ),
    "stack_watch_ping": Setting(
        "a URL that each host requests every minute, so that an outside service notices a dead host",
        "",
        form="web address",
        secret=True,
        example="https://hc-ping.com/UUID",
        more="While something is wrong the host requests its /fail. Each host needs its own: "
        '`"https://hc-ping.com/KEY/{{ inventory_hostname }}?create=1"`.',
    ),
    "stack_watch_restart": Setting(
        "whether workers that no longer take tasks are restarted automatically",
        False,
        example="true",
        more="That happens at most three times an hour.",
    ),
    "stack_metrics": Setting(
        "whether the stack serves metrics for Prometheus",
        "{{ groups['monitoring'] | default([]) | length > 0 }}",
        type="bool",
        example="true",
        more="RabbitMQ then has metrics too, and `up` writes targets, alert rules and a dashboard. The "
        "hosts of the group `monitoring` get a Prometheus, and one such host turns this on.",
    ),
    "stack_watch": Setting(
        "whether each host runs the watcher, which sends alerts",
        "{{ stack_runs_on == 'hosts' and (stack_watch_notify != [] or stack_watch_ping != '' or "
        "stack_watch_restart | bool or stack_metrics | bool) }}",
        type="bool",
        example="true",
        more="By default it runs if a variable above needs it.",
    ),
    "stack_watch_port": port_setting("the port on which the watcher serves its metrics", WATCHER.number),
}

BACKUPS = {
    "stack_backup": Setting(
        "the settings for daily backups; if empty, no daily backups are made",
        {},
        options=BACKUP,
        example='{at: "03:15"}',
        shape="Backup",
        more='The first broker\'s host makes them, of RabbitMQ and Redis. `{at: "03:15"}` is enough.',
    ),
}
