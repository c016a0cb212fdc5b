"""Prometheus finds every broker and watcher, and its rules ask for metrics that there are."""

from __future__ import annotations

import re
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model import Stack
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.metrics import HELP
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import prometheus

from tests.unit.shared.stack.stack_document import document

METRIC = re.compile(r"\b(?:rabbitry|rabbitmq)_\w+")
# As RabbitMQ 4.0 prints them.
BROKERS = {
    "rabbitmq_alarms_memory_used_watermark",
    "rabbitmq_alarms_free_disk_space_watermark",
    "rabbitmq_disk_space_available_bytes",
    "rabbitmq_disk_space_available_limit_bytes",
    "rabbitmq_detailed_queue_messages",
    "rabbitmq_detailed_queue_messages_ready",
    "rabbitmq_detailed_queue_consumers",
    "rabbitmq_global_messages_acknowledged_total",
}


def stack(**host: Any) -> dict[str, Any]:
    data = document()
    data["hosts"][0]["services"].append({"name": "stack-watch", "description": ""})
    data["hosts"][0] |= host
    return {**data, "watch_port": 9700, "metrics": True}


def by_job(data: dict[str, Any]) -> dict[str, Any]:
    return {one["labels"]["job"]: one for one in prometheus.targets(Stack.from_data(data))}


def test_targets_are_brokers_their_queues_and_watchers() -> None:
    found = by_job(stack())
    assert found["rabbitmq"]["targets"] == ["127.0.0.1:15692"]
    assert found["rabbitry"]["targets"] == ["127.0.0.1:9700"]
    assert found["rabbitmq_queue_consumer_count"]["labels"]["__param_family"] == "queue_consumer_count"
    assert by_job(stack(watch_address="10.0.0.5"))["rabbitry"]["targets"] == ["10.0.0.5:9700"]


def test_a_broker_with_tls_is_read_with_tls() -> None:
    data = stack()
    data["brokers"][0]["amqp"]["tls"] = True
    for job in ("rabbitmq", "rabbitmq_queue_coarse_metrics"):
        found = by_job(data)[job]
        assert found["targets"] == ["127.0.0.1:15691"] and found["labels"]["__scheme__"] == "https"


def test_rules_and_dashboard_ask_for_what_there_is() -> None:
    files = prometheus.prometheus_files(stack())
    (group,) = files["prometheus/rules.yml"]["groups"]
    panels = files["prometheus/dashboard.json"]["panels"]
    expressions = [one["expr"] for one in group["rules"]] + [one["targets"][0]["expr"] for one in panels]
    named = {name for one in expressions for name in METRIC.findall(one.replace("_bucket", ""))}
    assert named and named <= {*BROKERS, *HELP}
    assert all('stack="local"' in one for one in expressions)
    assert len({one["alert"] for one in group["rules"]}) == len(group["rules"]) == 19
    (dead,) = [one for one in group["rules"] if one["alert"] == "DeadLettersPileUp"]
    assert dead["expr"].endswith('queue=~".*[.]dead"} >= 100') and dead["labels"]["severity"] == "warning"


def test_without_metrics_there_are_no_files() -> None:
    assert prometheus.prometheus_files({**stack(), "metrics": False}) == {}


def test_the_rules_follow_the_stack() -> None:
    rules = prometheus.rules(
        Stack.from_data({**stack(), "env": "shop", "alerts": {"dead_letters": 5000}}), "rabbitry"
    )["groups"][0]["rules"]
    (dead,) = [one for one in rules if one["alert"] == "DeadLettersPileUp"]
    assert dead["expr"].endswith(">= 5000") and dead["annotations"]["summary"].endswith(
        "rabbitry dead-letters --env shop"
    )
    assert set(prometheus.OF_CHECKS) <= set(checks())
