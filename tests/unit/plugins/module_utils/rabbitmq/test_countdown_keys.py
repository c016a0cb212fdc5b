"""Bindings for countdown tasks that an existing broker has, and that workers make."""

from __future__ import annotations

import json
import os
import subprocess
import sys

from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import countdown_keys, definitions
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import document
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_topology import celery_topology

from tests.support.celery_faults.library import LIB

LOOSE = "binding `tasks` -> `mails` by `#.mails` on vhost `app`"
WORKER = """
import json
from unittest.mock import MagicMock
import rabbitry_patches
assert rabbitry_patches.exact_bindings.apply(None)
from celery.worker.consumer.delayed_delivery import DelayedDelivery
from celery import Celery
from kombu import Exchange, Queue
app = Celery()
app.conf.task_queues = [
    Queue("mails", Exchange("tasks", "topic"), "mails"),
    Queue("bulk.mails", Exchange("tasks", "topic"), "bulk.mails"),
    Queue("news", Exchange("all", "fanout"), "news"),
]
connection = MagicMock()
channel = connection.channel.return_value
channel.__enter__.return_value = channel
DelayedDelivery._bind_queues(None, app, connection)
print(json.dumps([(name, *args, options.get("routing_key")) for name, args, options in channel.method_calls]))
"""


def test_names_that_end_no_other_keep_the_binding_of_celery():
    assert countdown_keys.ambiguous_keys(["mails", "bulk_mails", "mails.bulk", "emails"]) == []


def test_no_binding_key_is_longer_than_amqp_allows():
    assert [len(countdown_keys.exact_binding_keys("x" * length)) for length in (5, 100, 199, 200)] == [
        4,
        2,
        1,
        0,
    ]


def test_the_old_binding_goes_after_the_new_ones_came_and_is_not_pruned_before():
    before, after = (
        celery_topology(queues, "app", "tasks") for queues in (["mails"], ["mails", "bulk.mails"])
    )
    removed = [str(one) for one in definitions.compare(after, document(before)) if one.after is None]
    assert removed == [LOOSE]
    assert definitions.surplus(definitions.names(after), document(before)) == []
    assert definitions.has_replaced_bindings(definitions.names(after), document(before))
    assert not definitions.has_replaced_bindings(definitions.names(after), document(after))
    back = [one.identity[4] for one in definitions.compare(before, document(after)) if one.after is None]
    assert sorted(back) == sorted(countdown_keys.exact_binding_keys("mails"))


def test_a_worker_binds_as_the_stack_does_and_unbinds_last():
    environment = {**os.environ, "PYTHONPATH": str(LIB), "RABBITRY_EXACT_KEYS": "mails,news"}
    done = subprocess.run(
        [sys.executable, "-B", "-c", WORKER], env=environment, capture_output=True, check=True
    )
    calls = [[word for word in call if word] for call in json.loads(done.stdout)]
    assert [call for call in calls if call[1] == "mails"] == [
        *(["queue_bind", "mails", "tasks", key] for key in countdown_keys.exact_binding_keys("mails")),
        ["queue_unbind", "mails", "tasks", "#.mails"],
    ]
    assert ["queue_bind", "#.bulk.mails"] in calls
    assert [
        call[3] for call in calls if call[:2] == ["exchange_bind", "all"]
    ] == countdown_keys.exact_binding_keys("news")
