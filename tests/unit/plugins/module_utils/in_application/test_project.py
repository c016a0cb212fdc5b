"""What is found in an imported application, here without a broker."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import project
from celery import Celery
from kombu import Queue
from kombu.common import Broadcast


@pytest.mark.parametrize("queue", [Queue("mail"), Broadcast("everybody"), Queue("bcast.news")])
def test_a_task_s_queue_has_the_name_by_which_workers_take_it(queue: Queue) -> None:
    app, name = Celery("shop", broker="memory://", set_as_current=False), queue.alias or queue.name
    app.conf.update(task_queues=[queue], task_routes={"shop.pay": {"queue": name}})
    assert project.queue_of(app, "shop.pay") == name
