"""A site that is there keeps its broker, its account and its files."""

from __future__ import annotations

import subprocess
from dataclasses import replace

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.named_brokers import (
    Named,
    urls_in,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.application import judge_account
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.ports import WantedPort, judge_ports

from tests.unit.shared.preflight.existing_servers import HERE, RABBITMQ, REDIS, commands, faults
from tests.unit.shared.stack.healthy_model import listener
from tests.unit.shared.stack.plans import planned

URL = "redis://localhost:6379/2"
WITH_QUEUES = {**REDIS, "contents": {**REDIS["contents"], "with_queues": ["0"]}}


def naming(url: str):
    return replace(HERE, own_brokers=(Named.of(url),))


@pytest.mark.parametrize(
    ("text", "is_found"),
    [
        (f'Celery("a", backend="redis://b", broker="{URL}")', True),
        (f'CELERY_BROKER_URL = env(\n    "QUEUE", default="{URL}"\n)', True),
        (f'config["BROKER_URL"] = os.getenv("A") or "{URL}"', True),
        (f"Environment=CELERY_BROKER_URL={URL}", True),
        (f'broker_url: str = "{URL}"', True),
        (f'# broker_url = "{URL}"', False),
        (f'Celery(broker=URL, backend="{URL}")', False),
        ("BROKER_URL=redis://${HOST}/0", False),
    ],
)
def test_the_projects_broker_is_read_from_its_files(text: str, is_found: bool) -> None:
    assert [*urls_in([text])] == ([URL] if is_found else [])


@pytest.mark.parametrize(("wanted", "database"), [(naming(URL), 2), (HERE, 0)])
def test_the_first_offer_keeps_the_broker_and_none_stops_it(tmp_path, wanted, database) -> None:
    (fault,) = faults(WITH_QUEUES, wanted=wanted)
    subprocess.run(["sh", "-c", commands(fault)[0]], cwd=tmp_path, check=True)
    assert yaml.safe_load((tmp_path / "local.yml").read_text()) == {
        "stack_broker": "redis",
        "stack_broker_database": "shared",
        "stack_backend_url": f"redis://localhost:6379/{database}",
    }
    assert "systemctl" not in fault.hint


def test_a_project_on_rabbitmq_keeps_its_virtual_host_and_leaves_the_queues_in_redis() -> None:
    rabbitmq, redis = faults(RABBITMQ, WITH_QUEUES, wanted=naming("amqp://shop:hush@localhost/orders"))
    assert "amqp://shop@localhost:5672/orders" in commands(rabbitmq)[0] and "hush" not in rabbitmq.hint
    assert "stack_broker:" not in redis.hint


def test_no_hint_stops_a_server_with_clients_or_the_site() -> None:
    (of_redis,) = faults({**REDIS, "contents": {**REDIS["contents"], "has_clients": True}})
    port = WantedPort(number=8000, bind="", purpose="web", variable="stack_programs (web).port of shop")
    (of_site,) = judge_ports([listener(8000, "gunicorn", unit="site.service")], [port], "web1")
    assert "systemctl" not in of_redis.hint + of_site.hint and "`stack_programs: []`" in of_site.hint


def test_the_account_has_its_own_primary_group() -> None:
    chosen = planned(stack_app_run_as="site", host={"primary_groups": {"app": "www-data"}})
    roles = (plan.by_app["app"].celery_app for plan in (planned(), chosen))
    assert [(role.user, role.group) for role in roles] == [("celery", "celery"), ("site", "www-data")]


def test_the_sites_directory_and_account_are_not_changed() -> None:
    seen = {"owners": {"/srv/media": "site"}, "account": {"groups": ["mail"], "is_ours": False}}

    def hints(user: str, *groups: str) -> str:
        return "".join(
            fault.hint for fault in judge_account(seen, {"name": "", "user_groups": groups}, user, "web1")
        )

    assert "`stack_app_run_as: site`" in hints("celery") and not hints("site", "mail")
    assert "--groups video site" in hints("site", "mail", "video")
