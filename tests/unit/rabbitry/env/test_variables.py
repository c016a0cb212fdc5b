"""What a client on this machine gets of the variables of an application's services."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from rabbitry.commands.daily.env import CONFIRMS
from rabbitry.env import variables
from tests.support.repository import ROOT
from tests.unit.shared.stack.app_description import DATA, HOME, described, loader
from tests.unit.shared.stack.stack_document import stack

HERE = Path("/home/ann/our infra/.state/local/client/app")
CA = "/etc/rabbitry/certificates/celery-ca.crt"


def client(given: dict[str, str] | None = None, **more: object) -> dict[str, str]:
    return variables.for_client(stack(), described(HERE, given, **more), is_file=True)


def test_a_shell_gets_the_loader_for_its_confirms() -> None:
    given = variables.for_client(stack(), described(HERE, loader()))
    assert given["CELERY_LOADER"] and "confirm_publish" in given["RABBITRY_SETTINGS"]
    assert "CELERY_LOADER" not in client(loader())


def test_the_manual_has_the_line_that_env_prints() -> None:
    page = (ROOT / "docs/reference/sending.md").read_text(encoding="utf-8")
    assert CONFIRMS in page


def test_a_plain_application_needs_no_loader_and_keeps_its_own_names() -> None:
    assert client({"PIN": "0042", "UPLOADS": f"{DATA}/media", "OTHER": f"{DATA}base"}) == {
        "CELERY_BROKER_URL": "amqp://app:pw@127.0.0.1:5672/app",
        "OTHER": f"{DATA}base",
        "PIN": "0042",
        "PYTHONPATH": f"{HERE}/lib",
        "RABBITRY_DATA": f"{HERE}/data",
        "UPLOADS": f"{HERE}/data/media",
    }


@pytest.mark.parametrize(
    "given", [loader("stack"), loader(queue_type="quorum"), loader(brokers=3), {"RABBITRY_OWN_QUEUES": ""}]
)
def test_the_loader_is_named_where_it_changes_how_tasks_are_sent(given: dict[str, str]) -> None:
    assert client(given)["CELERY_LOADER"] == "rabbitry_loader:Loader"


def test_the_file_of_the_ca_is_the_copy_on_this_machine() -> None:
    url = "rediss://:pw@127.0.0.1:6380/0?ssl_cert_reqs=required&ssl_ca_certs={}&ssl_check_hostname=true"
    got = client({**loader(ca_file=CA, broker_tls=True), "RABBITRY_CA_FILE": CA, "REDIS_URL": url.format(CA)})
    copy = f"{HERE}/lib/celery-ca.crt"
    assert (
        got["RABBITRY_CA_FILE"] == json.loads(got["RABBITRY_SETTINGS"])["broker_use_ssl"]["ca_certs"] == copy
    )
    assert got["REDIS_URL"] == url.format(copy.replace(" ", "%20"))


def test_every_broker_of_a_cluster_stays() -> None:
    urls = ";".join(f"amqp://app:pw@10.0.0.{number}:5672/app" for number in (1, 2, 3))
    assert client({"CELERY_BROKER_URL": urls})["CELERY_BROKER_URL"] == urls


def test_containers_are_reached_at_their_published_ports() -> None:
    names, ends = ["rabbitmq-server", "rabbitmq-server-2"], stack().endpoints
    given = {
        "CELERY_BROKER_URL": ";".join(f"amqp://app:pw@{name}:{ends.amqp.port}/app" for name in names),
        "REDIS_URL": f"redis://:pw@redis-server:{ends.redis.port}/0",
        "REDIS_HOST": "redis-server",
    }
    got = client(given, containers=names)
    assert [got[name] for name in given] == [
        f"amqp://app:pw@{ends.amqp}/app",
        f"redis://:pw@{ends.redis}/0",
        ends.redis.host,
    ]


def test_the_projects_own_path_stays_and_the_release_goes() -> None:
    path = f"{HOME}/lib:{HOME}/current/apps:vendor:{HOME}/current:{HOME}/current/src"
    assert client({"PYTHONPATH": path})["PYTHONPATH"] == f"{HERE}/lib:apps:vendor"


def test_what_an_earlier_env_has_set_is_not_the_users_own() -> None:
    shell = {
        variables.EXPORTED: "DJANGO_SETTINGS_MODULE PYTHONPATH",
        "DJANGO_SETTINGS_MODULE": "blog.settings",
        "PYTHONPATH": f"{HERE}/lib:/home/ann/tools",
        "EDITOR": "vi",
    }
    assert variables.users_own(shell) == {"PYTHONPATH": "/home/ann/tools", "EDITOR": "vi"}
