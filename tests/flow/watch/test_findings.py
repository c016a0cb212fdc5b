"""Each problem that the watcher notices: one alert, in its time, with a command that ends it."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import pytest

from tests.flow.watch.watched import Watched
from tests.support import application
from tests.support.checkout import CLONE, ENVIRONMENT
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

LONGEST_TASK = 30
WORKERS = ("default", "math", "held", "crashing")
DECISIONS = {
    "stack_queues": list(WORKERS),
    "stack_longest_task": LONGEST_TASK,
    "stack_workers": [{"name": name, "queues": [name], "concurrency": 1} for name in WORKERS],
    "stack_backup": {"at": "03:15"},
    "stack_tls": "only",
}
# An examination that finds something is repeated after 5 minutes.
OVER = 360
SECRETS = f"{CLONE}/.state/local/secrets"
REDIS = f"REDISCLI_AUTH=$(cat {SECRETS}/redis) redis-cli --tls -p 6380 --cacert {SECRETS}/certificates/ca.crt"
AS_APPLICATION = "set -a; . /etc/rabbitry/celery.env; set +a; cd /opt/rabbitry/current"
CANCEL = "/opt/rabbitry/venv/bin/celery -A sample control cancel_consumer math --destination math@web1"
SEND = "/opt/rabbitry/venv/bin/python /srv/send.py"
PROGRAM = (
    application.CLIENT
    + 'sent = [app.send_task("sample.tasks.add", (1, 1), queue=sys.argv[1]) for _ in range(9)]\n'
    + 'if "--wait" in sys.argv:\n    [task.get(timeout=60) for task in sent]\n'
)
BACKUP = "$(ls -d /var/backups/rabbitry/* | tail -n 1)"
FREE = "$(df --output=avail -B1 /var/lib/rabbitmq | tail -n 1)"
USED = f"$({REDIS} info memory | tr -d '\\r' | sed -n 's/^used_memory://p')"
# 40 MB, beside which connections that come and go do not count.
FILL = "for i = 1, 400 do redis.call('set', 'filler:' .. i, string.rep('x', 100000)) end"
DROP_IN = "/run/systemd/system/stack-worker-crashing.service.d"
# The same certificate for ten days; RabbitMQ takes it within two minutes.
SHORT_LIVED = f"""\
cd /etc/rabbitry/certificates
openssl x509 -x509toreq -copy_extensions copyall -in rabbitmq.crt -signkey rabbitmq.key -out /tmp/short.csr
openssl x509 -req -copy_extensions copyall -days 10 -in /tmp/short.csr -out /tmp/short.crt \\
    -not_before $(date -u -d '80 days ago' +%Y%m%d%H%M%SZ) \\
    -CA {SECRETS}/certificates/ca.crt -CAkey {SECRETS}/certificates/ca.key
cat /tmp/short.crt >rabbitmq.crt
"""


@dataclass(frozen=True)
class Problem:
    """How a problem begins, and seconds until its alert is due.

    It is over by the script `end`, if there is one, and the command that the message names.
    """

    slug: str
    subject: str
    within: float
    begin: str
    end: str = "true"


def frozen(service: str) -> str:
    return f"systemctl kill --kill-whom=main --signal=STOP {service}"


GROUPS = {
    "servers in need": (
        Problem(
            "rabbitmq/resource_alarm",
            "memory",
            60,
            "rabbitmqctl -q set_vm_memory_high_watermark absolute 1MB",
            "rabbitmqctl -q set_vm_memory_high_watermark 0.4",
        ),
        Problem("redis/misconf", "redis-server", 150, f"chown root: /var/lib/redis && {REDIS} bgsave"),
    ),
    "servers that are gone": (
        Problem("rabbitmq/node_down", "rabbitmq-server", 150, "systemctl stop rabbitmq-server"),
        Problem("redis/server_down", "redis-server", 150, "systemctl stop redis-server"),
    ),
    "the rest": (
        # The hourly examination comes 5 minutes after the watcher's start, and is confirmed after 5 more.
        Problem("certificates/ends_soon", "", 720, SHORT_LIVED),
        Problem("backup/unreadable", "", 720, f"echo >>{BACKUP}/redis.jsonl"),
        Problem(
            "redis/out_of_memory",
            "redis-server",
            400,
            f'{REDIS} eval "{FILL}" 0 && {REDIS} config set maxmemory $(({USED} * 21 / 20))',
            f"{REDIS} config set maxmemory 0",
        ),
        Problem(
            "rabbitmq/resource_alarm",
            "disk",
            400,
            f"rabbitmqctl -q set_disk_free_limit $(({FREE} * 2 / 3))",
            "rabbitmqctl -q set_disk_free_limit 50MB",
        ),
        Problem("flower/down", "stack-flower", 150, "systemctl stop stack-flower"),
        Problem("beat/frozen", "stack-beat", 240, frozen("stack-beat")),
        Problem("celery/worker_frozen", "stack-worker-default", 240, frozen("stack-worker-default")),
        Problem(
            "celery/worker_down",
            "stack-worker-crashing",
            150,
            f"mkdir {DROP_IN} && printf '[Service]\\nExecStart=\\nExecStart=/bin/false\\n' >{DROP_IN}/no.conf"
            " && systemctl daemon-reload && systemctl restart --no-block stack-worker-crashing",
            f"rm -r {DROP_IN} && systemctl daemon-reload",
        ),
        Problem(
            "celery/queue_not_consumed",
            "stack-worker-math",
            240,
            f"{AS_APPLICATION}; {CANCEL} && {SEND} math",
        ),
        # Its only child holds a task for ever. The worker runs tasks until then: a worker that has been idle
        # for longer than `wait_seconds` is alerted as `celery/queue_stalled` first.
        Problem(
            "celery/no_answer",
            "stack-worker-held",
            LONGEST_TASK + 210,
            f"{AS_APPLICATION}; {SEND} held --wait"
            f" && pkill -STOP -P $(systemctl show -P MainPID stack-worker-held) && {SEND} held",
        ),
    ),
}


@pytest.fixture(scope="module")
def site() -> Iterator[Watched]:
    with Watched.fresh(DECISIONS) as found:
        found.checkout.host.write("/srv/send.py", PROGRAM)
        wait_until(lambda: found.checkout.host.run(f"ls {BACKUP}", check=False).out, 60, "there is a backup")
        yield found


@pytest.mark.parametrize("group", GROUPS)
def test_each_problem_is_alerted_once_and_its_command_ends_it(site: Watched, group: str) -> None:
    host, problems, before = site.checkout.host, GROUPS[group], len(site.told("new"))
    began, after = {}, {}
    host.run("systemctl restart stack-watch")
    for one in problems:
        began[one] = time.monotonic()
        host.run(one.begin, seconds=90)

    def told() -> dict[Problem, dict[str, Any]]:
        """What was told of this group, and when that was first seen."""
        new = site.told("new")[before:]
        found = {one: of for one in problems for of in new if is_of(one, of)}
        for one in found:
            after.setdefault(one, time.monotonic() - began[one])
        return found

    longest = max(one.within for one in problems)
    wait_until(lambda: len(told()) == len(problems), longest, "all is told", every=2)
    for one, finding in told().items():
        print(f"| {one.slug} | {after[one]:.0f} s | {finding['wrong']} | `{finding['command']}` |")
    assert {one.slug: after[one] for one in problems if after[one] > one.within} == {}
    # Nothing else, and nothing twice.
    assert len(site.told("new")) == before + len(problems) and site.told("again") == []

    for one in problems:
        host.run(one.end)
    for finding in told().values():
        command = finding["command"].removeprefix("sudo ") + " --yes" * (" fix " in finding["command"])
        # As long as there are others, it ends without proof.
        print(host.run(command, cwd=CLONE, seconds=400, env=ENVIRONMENT, check=False))

    def is_over() -> bool:
        over = site.told("over")[before:]
        left = [one.slug for one in problems if not any(is_of(one, of) for of in over)]
        others = [of for of in over if not any(is_of(one, of) for one in problems)]
        assert (left, others, len(over)) == ([], [], len(problems)), f"not over: {left}; also over: {others}"
        return True

    wait_until(is_over, OVER, "all is over", every=2)


def is_of(problem: Problem, finding: dict[str, Any]) -> bool:
    return finding["slug"] == problem.slug and finding["subject"].endswith(problem.subject)
