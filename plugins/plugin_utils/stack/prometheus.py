"""Makes what Prometheus and Grafana need for a stack: targets, alert rules, a dashboard."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils.checks import limits
from ...module_utils.messages import hints
from ...module_utils.stack.model import Stack
from ..schema.ports import METRICS
from .grafana import DEAD, IDLE, dashboard

FOLDER = "prometheus"
# Figures of single queues, which RabbitMQ gives at a path of their own.
FAMILIES = ("queue_coarse_metrics", "queue_consumer_count")
DEAD_LETTERS = "celery/dead_letters"

# The checks whose findings have an alert of their own: {slug: (its name, severity, sentence)}.
SUBJECT = "{{ $labels.service }}"
OF_CHECKS = {
    "celery/task_failing": (
        "TaskFailsMoreOften",
        "critical",
        f"the {SUBJECT} fails more often: ./inv tasks --failed",
    ),
    "celery/tasks_waiting": (
        "TasksWaitTooLong",
        "critical",
        f"tasks wait too long in the {SUBJECT}: ./inv status",
    ),
    "beat/entry_overdue": ("ScheduleEntryOverdue", "critical", f"the {SUBJECT} is overdue: ./inv schedule"),
    "beat/entry_failing": (
        "ScheduleEntryFails",
        "critical",
        f"the runs of the {SUBJECT} fail: ./inv schedule",
    ),
    "celery/new_dead_letters": (
        "NewDeadLetters",
        "warning",
        f"the {SUBJECT} has new dead letters: ./inv dead-letters",
    ),
    "celery/dead_letters_full": ("DeadLettersFull", "critical", f"the {SUBJECT} is full: ./inv dead-letters"),
    "backup/not_copied": (
        "BackupNotCopied",
        "warning",
        "the backup did not leave {{ $labels.host }}: ./inv logs backup",
    ),
    "celery/releases_differ": (
        "ReleasesDiffer",
        "warning",
        f"the hosts of the {SUBJECT} run different releases: ./inv status",
    ),
    "host/gone": ("HostGone", "critical", f"the {SUBJECT} is gone: ./inv status"),
}

Data = dict[str, Any]


def prometheus_files(stack: Mapping[str, object], program: str = "./inv") -> Data:
    """Return Prometheus' targets and alert rules and Grafana's dashboard for a stack, as {path: content}; {}
    if it has no metrics. `stack` is its description.

    `program` is what the commands in the alerts begin with.
    """
    if not stack["metrics"]:
        return {}
    # By way of JSON, since Ansible's strings and numbers are of classes of its own.
    model = Stack.from_data(json.loads(json.dumps(stack)))
    return {
        f"{FOLDER}/targets.json": targets(model),
        f"{FOLDER}/rules.yml": rules(model, program),
        f"{FOLDER}/dashboard.json": dashboard(model),
    }


def targets(stack: Stack) -> list[Data]:
    """Return Prometheus' scrape targets, for `file_sd_configs`: the brokers, their queues, each host's
    watcher.
    """
    found = []
    for broker in stack.brokers:
        end = broker.amqp
        address = f"{end.host}:{METRICS.tls_number if end.tls else METRICS.number}"
        secure = {"__scheme__": "https"} if end.tls else {}
        found.append(_target(stack, address, "rabbitmq", end.on, **secure))
        for family in FAMILIES:
            more = {**secure, "__metrics_path__": "/metrics/detailed", "__param_family": family}
            found.append(_target(stack, address, f"rabbitmq_{family}", end.on, **more))
    for host in stack.watched:
        found.append(
            _target(stack, f"{host.watch_address or '127.0.0.1'}:{stack.watch_port}", "rabbitry", host.name)
        )
    return found


def _target(stack: Stack, address: str, job: str, host: str, **labels: str) -> Data:
    return {"targets": [address], "labels": {"job": job, "stack": stack.env, "host": host, **labels}}


def rules(stack: Stack, program: str = "./inv") -> Data:
    """Return Prometheus' alert rules for this stack, as a document for `rule_files`."""
    env = stack.env
    mine = f'stack="{env}"'
    alerts = list(_alerts(mine, stack.alerts.dead_letters))
    for about in (alert["annotations"] for alert in alerts):
        completed = hints.with_environment_option(about["summary"], "" if env == "local" else f" --env {env}")
        about["summary"] = completed.replace("./inv ", f"{program} ")
    return {"groups": [{"name": f"rabbitry-{env}", "rules": alerts}]}


def _alerts(mine: str, many_dead_letters: int) -> Iterator[Data]:
    """Yield Prometheus' alert rules: first those that repeat the watcher's findings, each once, then those on
    metrics. Rules on RabbitMQ's metrics work without a watcher.
    """
    yield _alert(
        "RabbitryFinding",
        f'rabbitry_finding{{{mine},slug!~"{"|".join([DEAD_LETTERS, *OF_CHECKS])}"}} == 1',
        "{{ $labels.slug }} on {{ $labels.host }}: ./inv doctor {{ $labels.slug }}",
    )
    for slug, (name, severity, sentence) in OF_CHECKS.items():
        yield _alert(name, f'rabbitry_finding{{{mine},slug="{slug}"}} == 1', sentence, severity=severity)
    yield _alert(
        "RabbitryWatcherSilent",
        f'up{{job="rabbitry",{mine}}} == 0 or time() - rabbitry_look_timestamp_seconds{{{mine}}} > 90',
        "the watcher of {{ $labels.host }} does not look: ./inv fix watch/down",
        limits.STALLED,
        "warning",
    )
    yield _alert(
        "RabbitmqDown",
        f'up{{job="rabbitmq",{mine}}} == 0',
        "RabbitMQ on {{ $labels.host }} does not answer: ./inv doctor",
        limits.SHORT,
    )
    for name, alarm in (("Memory", "memory_used"), ("Disk", "free_disk_space")):
        yield _alert(
            f"Rabbitmq{name}Alarm",
            f"rabbitmq_alarms_{alarm}_watermark{{{mine}}} > 0",
            "RabbitMQ blocks everybody who sends a task: ./inv status",
        )
    free, limit = "rabbitmq_disk_space_available_bytes", "rabbitmq_disk_space_available_limit_bytes"
    yield _alert(
        "RabbitmqDiskNearAlarm",
        f"{free}{{{mine}}} < {limits.LITTLE_DISK} * {limit}{{{mine}}}",
        "little disk is left on {{ $labels.host }}: df -h",
        limits.LONG,
        "warning",
    )
    ready = f"rabbitmq_detailed_queue_messages_ready{{{mine},{IDLE}}}"
    consumers = f"rabbitmq_detailed_queue_consumers{{{mine}}}"
    yield _alert(
        "QueueWithoutWorker",
        f"{ready} > 0 and on (host, vhost, queue) {consumers} == 0",
        "no worker takes from the queue {{ $labels.queue }}: ./inv fix celery/queue_not_consumed",
        limits.STALLED,
    )
    # Its lowest now is above its highest then: calm with peaks, and needs no number.
    yield _alert(
        "QueueOnlyGrows",
        f"min_over_time({ready}[5m]) > max_over_time({ready}[5m] offset 10m)",
        "the queue {{ $labels.queue }} gets more tasks than its workers do: ./inv status",
        severity="warning",
    )
    yield _alert(
        "DeadLettersPileUp",
        f"rabbitmq_detailed_queue_messages{{{mine},{DEAD}}} >= {many_dead_letters}",
        "{{ $value }} tasks did not run, and are in the queue {{ $labels.queue }}: ./inv dead-letters",
        limits.SHORT,
        "warning",
    )
    yield _alert(
        "BeatSilent",
        f"time() - rabbitry_beat_tick_timestamp_seconds{{{mine}}} > {limits.TICK_AGE:g}",
        "beat has sent nothing for a minute: ./inv doctor beat",
        limits.SHORT,
    )


def _alert(
    name: str, expression: str, sentence: str, lasting: float = limits.AT_ONCE, severity: str = "critical"
) -> Data:
    return {
        "alert": name,
        "expr": expression,
        "for": f"{lasting / 60:g}m",
        "labels": {"severity": severity},
        "annotations": {"summary": sentence},
    }
