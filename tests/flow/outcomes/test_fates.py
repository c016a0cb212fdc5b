"""With either broker, the tally of `status` equals the ledger of a sender that tries each ending."""

from __future__ import annotations

import json
import re
from collections import Counter
from pathlib import Path

import pytest
import yaml

from tests.support.checkout import CLONE, Checkout
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]


def tally(document):
    found = {}
    for task in document["tasks"]:
        fates = Counter({name: task[name] for name in ("succeeded", "retried", "expected")})
        fates.update({f"discarded:{reason}": number for reason, number in task["reasons"].items()})
        found[task["task"]] = dict(fates + Counter(task["exceptions"]))
    return found


def check_probe(checkout, status):
    """RabbitMQ counts no message of `status` as unroutable, and a missing permission is a finding."""

    def unroutable():
        counters = checkout.host.run("rabbitmqctl eval 'rabbit_global_counters:overview().'").out
        # Erlang prints the keys of a map in no fixed order.
        return sorted(re.findall(r"(unroutable_\w+_total) => (\d+)", counters))

    before = unroutable()
    status()
    assert before and unroutable() == before
    checkout.host.run("rabbitmqctl set_permissions -p app app '^$' '.*' '.*'")
    assert "celery/cannot_send" in [fault["slug"] for fault in status()["faults"]]
    checkout.host.run("rabbitmqctl set_permissions -p app app '.*' '.*' '.*'")


@pytest.mark.parametrize("broker", ["rabbitmq", "redis"])
def test_each_message_has_one_fate(broker):
    with Checkout.fresh(f"fates-{broker}") as checkout:
        settings = {
            "stack_app_source": "/srv/fates",
            "stack_app_module": "fates",
            "stack_broker": broker,
            "stack_workers": [{"name": "default", "concurrency": 4}],
            "stack_beat_enabled": False,
            "stack_flower_enabled": False,
        }
        checkout.host.write("/srv/fates/fates.py", Path(__file__).with_name("fates.py").read_text())
        checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(settings))
        checkout.inv("up", seconds=600)

        def status():
            return json.loads(checkout.inv("status", "--json", check=False).out)

        assert status()["verdict"]["state"] == "nothing_wrong"
        if broker == "rabbitmq":
            check_probe(checkout, status)
        ledger = json.loads(checkout.inv("run", "--", "python", "fates.py", seconds=300).out)

        def is_equal():
            assert tally(status()) == ledger
            return True

        wait_until(is_equal, 90, every=5)
        # `doctor` reads only the last lines of a log, which tracebacks have filled since.
        checkout.inv("run", "--", "python", "-c", "import fates; fates.send('pickled', 'last')")
        ledger["pickled"]["discarded:ContentDisallowed"] += 1
        wait_until(is_equal, 60)
        causes = {
            one["slug"] for one in json.loads(checkout.inv("doctor", "--json", check=False).out)["findings"]
        }
        assert {"celery/task_failing", "celery/serializer"} <= causes, "also from a log without times"
        checkout.inv("run", "--", "python", "-c", "import fates; fates.app.send_task('hangs')")
        wait_until(lambda: status()["verdict"]["running"] == 1, 60)
        checkout.host.run("systemctl kill --signal=KILL stack-worker-default")
        wait_until(lambda: status()["verdict"]["lost"] == 1, 60)
        assert is_equal() and not status()["verdict"]["running"]
