"""Makes a stack's dashboard for Grafana: findings and tasks first, then queues, the schedule and services."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ...module_utils.stack.broker_figures import INTERNAL_QUEUES
from ...module_utils.stack.model import App, FlowerEndpoint, Stack

# Queues that no check expects a consumer of: delayed tasks, ticks, dead letters.
INTERNAL = "|".join(f"{start.replace('.', '[.]')}.*" for start in INTERNAL_QUEUES)
IDLE = f'queue!~"{INTERNAL}|.*[.]dead"'
DEAD = 'queue=~".*[.]dead"'
SOURCE = {"type": "prometheus", "uid": "${source}"}
# In an expression, where the stack's label goes.
MINE = "STACK"
TASK = "{{task}} of {{app}}"
# A release that a host has in use now and did not have a moment ago.
DEPLOYMENTS = "count by (app, release) (rabbitry_release{STACK} unless rabbitry_release{STACK} offset 1m)"

Data = dict[str, Any]


@dataclass(frozen=True)
class Panel:
    """One chart of the Grafana dashboard, which shows one Prometheus expression."""

    title: str
    unit: str
    expression: str
    legend: str


def _runs(states: str) -> str:
    return f'sum by (app, task) (rate(rabbitry_tasks_total{{STACK,state=~"{states}"}}[$__rate_interval]))'


def _slowest(histogram: str) -> str:
    buckets = f"sum by (app, task, le) (rate({histogram}_bucket{{STACK}}[$__rate_interval]))"
    return f"histogram_quantile(0.95, {buckets})"


PANELS = (
    Panel("Alerts", "short", "rabbitry_finding{STACK}", "{{slug}} {{service}} on {{host}}"),
    Panel("Tasks that end", "ops", _runs("succeeded|failed"), TASK),
    Panel("Share of failures", "percentunit", f"{_runs('failed')} / {_runs('succeeded|failed')}", TASK),
    Panel("Retries", "ops", _runs("retried"), TASK),
    Panel("Waiting time, 95th percentile", "s", _slowest("rabbitry_task_wait_seconds"), TASK),
    Panel("Run time, 95th percentile", "s", _slowest("rabbitry_task_run_seconds"), TASK),
    Panel("Tasks that wait", "short", f"rabbitmq_detailed_queue_messages_ready{{STACK,{IDLE}}}", "{{queue}}"),
    Panel("Age of the oldest task that waits", "s", "rabbitry_queue_wait_seconds{STACK}", "{{queue}}"),
    Panel("Consumers", "short", f"rabbitmq_detailed_queue_consumers{{STACK,{IDLE}}}", "{{queue}}"),
    Panel("Dead letters", "short", f"rabbitmq_detailed_queue_messages{{STACK,{DEAD}}}", "{{vhost}}"),
    Panel(
        "Schedule: since the last run",
        "s",
        "time() - rabbitry_entry_last_run_timestamp_seconds{STACK}",
        "{{entry}}",
    ),
    Panel("Schedule: failures in a row", "short", "rabbitry_entry_failures{STACK}", "{{entry}}"),
    Panel("Services that run", "short", "rabbitry_service_up{STACK}", "{{service}} on {{host}}"),
    Panel(
        "Since a worker's last sign of life",
        "s",
        "time() - rabbitry_worker_seen_timestamp_seconds{STACK}",
        "{{service}} on {{host}}",
    ),
    Panel("Since beat sent a tick", "s", "time() - rabbitry_beat_tick_timestamp_seconds{STACK}", "{{app}}"),
    Panel(
        "Messages that are acknowledged",
        "ops",
        "sum(rate(rabbitmq_global_messages_acknowledged_total{STACK}[2m]))",
        "all queues",
    ),
    Panel("Free disk of RabbitMQ", "bytes", "rabbitmq_disk_space_available_bytes{STACK}", "{{host}}"),
    Panel("Memory of Redis", "bytes", "rabbitry_redis_memory_bytes{STACK}", "{{host}}"),
)


def dashboard(stack: Stack) -> Data:
    """A dashboard to import into Grafana; it asks which Prometheus it is to read."""
    env = stack.env
    mine = f'stack="{env}"'
    deployments = {
        "name": "Deployments",
        "datasource": SOURCE,
        "enable": True,
        "iconColor": "purple",
        "expr": DEPLOYMENTS.replace(MINE, mine),
        "step": "1m",
        "titleFormat": "{{app}}: release {{release}}",
    }
    return {
        "title": f"Rabbitry: {env}",
        "uid": f"rabbitry-{env}"[:40],
        "schemaVersion": 39,
        "refresh": "30s",
        "time": {"from": "now-6h", "to": "now"},
        "templating": {"list": [{"name": "source", "type": "datasource", "query": "prometheus"}]},
        "annotations": {"list": [deployments]},
        "links": [_flower(app, app.flower) for app in stack.apps if app.flower],
        "panels": [_panel(number, panel, mine) for number, panel in enumerate(PANELS)],
    }


def _flower(app: App, end: FlowerEndpoint) -> Data:
    url = f"http{'s' if end.tls else ''}://{end}{end.path}/"
    return {"title": f"Flower of {app.name}", "type": "link", "url": url, "targetBlank": True}


def _panel(number: int, panel: Panel, mine: str) -> Data:
    target = {"refId": "A", "datasource": SOURCE, "expr": panel.expression.replace(MINE, mine)}
    return {
        "id": number + 1,
        "type": "timeseries",
        "title": panel.title,
        "datasource": SOURCE,
        "gridPos": {"x": 12 * (number % 2), "y": 8 * (number // 2), "w": 12, "h": 8},
        "fieldConfig": {"defaults": {"unit": panel.unit, "min": 0}, "overrides": []},
        "targets": [{**target, "legendFormat": panel.legend}],
    }
