"""Queues whose names end alike, and policies and bindings that somebody else has changed."""

from __future__ import annotations

import json
import shlex

import pytest
import yaml

from tests.support.checkout import CLONE, Checkout
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

QUEUES = ["default", "mails", "bulk.mails", "1.mails", "ticks"]
VARIABLES = {
    "stack_app_source": f"{CLONE}/tests/flow/services/app",
    "stack_app_module": "orders",
    "stack_queues": QUEUES,
    "stack_queue_type": "quorum",
}
RAN = "/var/lib/rabbitry/data/ran"
SEND = """
import orders, sys
for queue in sys.argv[1:]:
    orders.step.apply_async([queue, "plain"], queue=queue)
    orders.step.apply_async([queue, "countdown"], queue=queue, countdown=2)
    orders.again.apply_async([queue], queue=queue)
"""


@pytest.fixture(scope="module")
def stack():
    with Checkout.fresh("routing", extra=("curl",)) as checkout:
        declare(checkout)
        checkout.inv("up", seconds=400)
        yield checkout


def declare(stack, **more):
    stack.host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps(VARIABLES | more))


def login(stack):
    return f"admin:{stack.inv('secrets', 'admin').out.strip()}"


def api(stack, method, path, body=None):
    data = ["-H", "content-type: application/json", "-d", json.dumps(body)] if body else []
    stack.host.run(["curl", "-fsu", login(stack), "-X", method, *data, f"127.0.0.1:15672/api/{path}"])


def every_verb_says(stack, text):
    """Returns what `topology` says."""
    assert text in stack.inv("up", seconds=300).text
    for verb in ("smoke", "doctor", "topology"):
        said = stack.inv(verb, check=False)
        assert said.rc == 1 and text in said.text, said.text
    return said.text


def is_green(stack):
    assert "warning" not in stack.inv("up", seconds=300).text
    for verb in ("smoke", "doctor", "topology"):
        stack.inv(verb)


def test_each_task_runs_once_whatever_its_queue_is_called(stack):
    stack.inv("run", "--", "python", "-c", SEND, *QUEUES)
    expected = sorted(f"{queue}:{how}" for queue in QUEUES for how in ("plain", "countdown", 0, 1, 2))
    wait_until(lambda: {*stack.host.read(RAN).split()} == {*expected}, 60, "all tasks have run")
    stack.inv("restart", "worker")  # it ends the tasks that it has
    assert sorted(stack.host.read(RAN).split()) == expected
    is_green(stack)


def test_up_removes_the_binding_that_a_plain_celery_worker_makes(stack):
    api(stack, "POST", "bindings/app/e/tasks/q/mails", {"routing_key": "#.mails"})
    assert "they run twice" in stack.inv("doctor", check=False).text
    is_green(stack)


def test_a_binding_that_doubles_tasks_is_named_with_the_command_that_deletes_it(stack):
    api(stack, "POST", "bindings/app/e/tasks/q/default", {"routing_key": "*.mails"})
    said = every_verb_says(stack, "the binding `tasks` -> `default` by `*.mails`")
    hint = shlex.split(said.partition("hint: ")[2].splitlines()[0], comments=True)
    stack.host.run([login(stack) if word == "admin" else word for word in hint])
    is_green(stack)


def test_a_missing_binding_is_named_and_declared_again(stack):
    api(stack, "DELETE", "bindings/app/e/tasks/q/default/%2523.default")
    for verb in ("smoke", "doctor"):
        assert "no binding routes tasks with a countdown" in stack.inv(verb, check=False).text
    is_green(stack)


@pytest.mark.parametrize("priority", [0, 1])
def test_a_policy_that_wins_is_named_with_the_lines_that_fix_it(stack, priority):
    name = f"cap{priority}"
    policy = {"pattern": ".*", "priority": priority * 5, "definition": {"max-length": 1000}}
    api(stack, "PUT", f"policies/app/{name}", policy)
    said = every_verb_says(stack, f"the policy `{name}`")
    lines = "stack_policies:" + said.partition("stack_policies:")[2].partition("\n\n")[0]
    declare(stack, **yaml.safe_load(lines))
    stack.inv("topology", seconds=300)
    is_green(stack)
    listed = stack.host.run("rabbitmqctl -q -p app list_queues name effective_policy_definition").out
    (mails,) = [line for line in listed.splitlines() if line.startswith("mails\t")]
    assert "max-length" in mails and "dead-letter-exchange" in mails
    api(stack, "DELETE", f"policies/app/{name}")
    declare(stack, stack_prune=True)
    stack.inv("topology", seconds=300)
    declare(stack)


def test_prune_keeps_an_exchange_in_use_as_its_plan_says(stack):
    for name in ("shop.events", "unused.a", "unused.b"):
        api(stack, "PUT", f"exchanges/app/{name}", {"type": "topic", "durable": True})
    api(stack, "POST", "bindings/app/e/shop.events/q/default", {"routing_key": "x"})
    api(stack, "POST", "bindings/app/e/unused.a/e/unused.b", {"routing_key": "x"})
    declare(stack, stack_prune=True)
    said = stack.inv("topology", seconds=300).text
    assert "= exchange `shop.events` on vhost `app`, which is bound to the queue `default`" in said
    left = stack.host.run("rabbitmqctl -q -p app list_exchanges name").out
    assert "shop.events" in left and "unused" not in left
