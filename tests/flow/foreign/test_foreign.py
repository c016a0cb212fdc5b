"""A stack that uses the managed RabbitMQ and Redis, with accounts that may do all, little or nothing."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest
import yaml

from tests.flow.foreign.servers import CA, QUOTED, REDIS_PASSWORD, Company, company
from tests.support.checkout import CLONE

pytestmark = [pytest.mark.hosts, pytest.mark.long]

# What docs/reference/managed-servers.md says that a stack needs.
OWN = r"^(default|math|tasks.*|rabbitry.*|celery.*|.*celery\.pidbox|amq\.(gen|default).*)$"
CACHE = f"redis://default:{REDIS_PASSWORD}@company/3"


def broker(account: str) -> str:
    return f"amqp://{account}:{QUOTED}@company/{account}"


@pytest.fixture(scope="module")
def used() -> Iterator[Company]:
    with company({"shop": ".*", "own": OWN, "nothing": "^$"}) as found:
        yield found


def test_an_account_without_rights_stops_up_with_the_command_that_helps(used: Company) -> None:
    used.decide(stack_broker_url=broker("nothing"), stack_backend_url=CACHE)
    refused = used.checkout.inv("up", seconds=500, check=False)
    assert refused.rc == 1 and "user `nothing` lacks a permission at RabbitMQ (company:5672)" in refused.err
    assert "rabbitmqctl set_permissions -p nothing nothing '.*' '.*' '.*'" in refused.err
    assert not used.checkout.host.exists("/opt/rabbitry")


def test_a_redis_that_drops_tasks_is_refused(used: Company) -> None:
    used.decide(stack_broker="redis", stack_backend_url=CACHE)
    used.redis("config", "set", "maxmemory-policy", "allkeys-lru")
    refused = used.checkout.inv("up", seconds=500, check=False)
    used.redis("config", "set", "maxmemory-policy", "noeviction")
    assert refused.rc == 1 and "`maxmemory-policy allkeys-lru`: it drops tasks" in " ".join(
        refused.err.split()
    )


def test_with_all_rights_the_whole_stack_works(used: Company) -> None:
    api = "http://company:15672"
    used.decide(stack_broker_url=broker("shop"), stack_broker_api_url=api, stack_backend_url=CACHE)
    used.ctl("set_user_tags", "shop", "monitoring", "policymaker")
    used.checkout.inv("up", seconds=600)
    used.checkout.inv("smoke", seconds=180)
    status = json.loads(used.checkout.inv("status", "--json").out)
    assert {one["name"] for one in status["broker"]["queues"]} >= {"default", "math", "tasks.dead"}
    assert "left_out" not in status["broker"]
    assert "tasks-dead-letter" in used.ctl("list_policies", "-p", "shop")
    used.checkout.inv("up", "--full", seconds=600)
    assert used.checkout.changed() == 0


def test_a_policy_of_the_provider_that_wins_is_named_with_the_lines_that_fix_it(used: Company) -> None:
    places = {"stack_broker_url": broker("shop"), "stack_broker_api_url": "http://company:15672"}
    used.ctl("set_policy", "-p", "shop", "theirs", ".*", '{"max-length": 8000000}', "--priority", "1")
    assert "the policy `theirs` (priority 1) wins" in used.checkout.inv("up", seconds=600).err
    for verb in ("smoke", "doctor", "topology"):
        said = used.checkout.inv(verb, seconds=180, check=False)
        assert said.rc == 1 and "the policy `theirs` (priority 1) wins" in said.text, said.text
    lines = "stack_policies:" + said.text.partition("stack_policies:")[2].partition("\n\n")[0]
    used.decide(**places, stack_backend_url=CACHE, **yaml.safe_load(lines))
    assert "warning" not in used.checkout.inv("up", seconds=600).err
    used.checkout.inv("doctor")


def test_a_missing_binding_is_named_and_declared_again(used: Company) -> None:
    resources = [
        f'rabbit_misc:r(<<"shop">>, {one})' for one in ('exchange, <<"tasks">>', 'queue, <<"math">>')
    ]
    found = f"rabbit_binding:list_for_source_and_destination({', '.join(resources)})"
    used.ctl("eval", f'[rabbit_binding:remove(B, <<"admin">>) || B <- {found}].')
    assert "no binding routes tasks to the queue `math`" in used.checkout.inv("doctor", check=False).out
    assert "2 to add" in used.checkout.inv("topology", seconds=300).out
    used.checkout.inv("doctor")


def test_with_tls_every_client_checks_the_certificate(used: Company) -> None:
    encrypted = {
        "stack_broker_url": f"amqps://shop:{QUOTED}@company/shop",
        "stack_broker_api_url": "https://company:15671",
        "stack_backend_url": f"rediss://default:{REDIS_PASSWORD}@company:6380/3",
    }
    used.decide(**encrypted)
    refused = used.checkout.inv("up", seconds=300, check=False)
    assert "does not trust the certificate of RabbitMQ at company:5671" in refused.err
    assert "does not trust the certificate of Redis at company:6380" in refused.err
    used.decide(**encrypted, stack_managed_ca=CA)
    used.checkout.inv("up", seconds=600)
    used.checkout.inv("smoke", seconds=180)
    used.checkout.inv("doctor")


def test_with_rights_on_its_own_objects_only_policies_are_left_to_the_administrator(used: Company) -> None:
    used.decide(stack_broker_url=broker("own"), stack_backend_url=CACHE)
    done = used.checkout.inv("up", seconds=600)
    assert "rabbitmqctl import_definitions for-administrator.json" in done.err
    wanted = json.loads(used.checkout.host.read(f"{CLONE}/.state/local/for-administrator.json"))
    assert list(wanted) == ["policies"]
    assert "skipped" in used.checkout.inv("smoke", seconds=180).out
    assert "`stack_broker_api_url` is empty" in used.checkout.inv("status").out


def test_nothing_of_theirs_is_stopped_or_removed(used: Company) -> None:
    for verb in ("reset", "rebuild", "nodes"):
        refused = used.checkout.inv(verb, check=False)
        assert refused.rc == 1 and "the broker is managed" in refused.err, verb
    used.checkout.inv("destroy", "--yes", seconds=300)
    assert "default" in used.ctl("list_queues", "-p", "own", "name")
    assert used.redis("ping").strip() == "PONG"


def test_one_database_and_narrow_rights_carry_the_tasks(used: Company) -> None:
    used.redis("acl", "setuser", "narrow", "on", ">narrow-one", "~*", "&*", "+@all", "-@dangerous")
    url = "redis://narrow:narrow-one@company"
    workers = [{"name": "default", "quiet": True}]
    used.decide(
        stack_broker="redis", stack_backend_url=url, stack_broker_database="shared", stack_workers=workers
    )
    assert "CLIENT LIST" in used.checkout.inv("up", seconds=600).err
    for verb in ("smoke", "status", "doctor", "tasks", "schedule", "backup"):
        used.checkout.inv(verb, seconds=180)
    assert "db15" not in used.redis("info", "keyspace")
    used.servers.run(["redis-cli", "-a", REDIS_PASSWORD, "shutdown", "nosave"])
    assert "redis/server_down" in used.checkout.inv("doctor", seconds=180, check=False).out
