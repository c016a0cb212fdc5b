"""A host tells which Celery an earlier environment has, and which queues the application has today."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services.environment_file import environment_file
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.earlier_celery import celery_of


@pytest.mark.parametrize(
    ("url", "queue_type", "has_quorum"),
    [("amqps://q1", "quorum", True), ("amqp://q1", "classic", False), ("redis://r1", "quorum", False)],
)
def test_only_the_applications_own_variables_count(tmp_path, url, queue_type, has_quorum):
    for name, broker, kind in (("shop", url, queue_type), ("shop2", "amqp://q1", "quorum"), ("a", "", "")):
        variables = {"CELERY_BROKER_URL": broker, "RABBITRY_QUEUE_TYPE": kind}
        variables["PYTHONPATH"] = f"{tmp_path}/{name}/lib:{tmp_path}/{name}/current"
        (tmp_path / f"celery-{name}.env").write_text(environment_file(variables))
    for package in ("celery-5.4.0", "celery_redbeat-2.3.0"):
        (tmp_path / f"shop/venvs/old/lib/python3.13/site-packages/{package}.dist-info").mkdir(parents=True)
    assert celery_of(f"{tmp_path}/shop", "old", tmp_path) == {"version": "5.4.0", "has_quorum": has_quorum}
