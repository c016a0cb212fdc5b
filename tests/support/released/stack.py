"""A stack that the released code set up, with everything that its user has by then: nothing may be lost."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

import yaml

from tests.support import application
from tests.support.checkout import CLONE, Checkout
from tests.support.hosts import Host, Result
from tests.support.released.data import Data
from tests.support.released.version import clone_released
from tests.support.service import HostService
from tests.support.wait import wait_until

ENV = "shop"
# What the user keeps outside of the checkout: the application, and a backup with its key.
SOURCE, KEY, ENCRYPTED = (f"/srv/{name}" for name in ("shop", "backup.key", "backup"))
STOPPED = "stack-worker-default"
SERVICES = ("rabbitmq-server", "redis-server", STOPPED, "stack-worker-math", "stack-beat", "stack-flower")
DECISIONS = {
    "stack_app_source": SOURCE,
    "stack_workers": [
        {"name": "default", "queues": ["default"], "concurrency": 1},
        {"name": "math", "queues": ["math"], "concurrency": 1},
    ],
}
COUNTDOWN = 45
LATER = "print(json.dumps(app.send_task('sample.tasks.add', (20, 22), countdown=float(sys.argv[1])).id))"
VERSION = """

@shared_task
def version() -> int:
    return {number}
"""


@dataclass
class Stack:
    """The stack of the environment `ENV`.

    `waiting` maps the ids of tasks that nobody has run yet to the results that they must have, and `kept` is
    what the user has in the servers.
    """

    checkout: Checkout
    waiting: dict[str, object] = field(default_factory=dict)
    kept: Data = field(init=False)

    def __post_init__(self) -> None:
        self.kept = Data(self.host, f"{CLONE}/.state/{ENV}")

    @classmethod
    @contextmanager
    def released(cls, label: str, commit: str) -> Iterator[Stack]:
        """Set it up by that commit's code, with two deployments, on a host that goes when the block ends."""
        # Bare: beside neighbours an earlier ledger leaves doubt, and in doubt `destroy` keeps a server.
        host = Host.start("trixie", "systemd", label=label, bare=True)
        try:
            stack = cls(clone_released(host, commit))
            stack.set_up()
            yield stack
        finally:
            host.remove()

    @property
    def host(self) -> Host:
        return self.checkout.host

    def inv(self, *words: str, seconds: float = 900, check: bool = True) -> Result:
        """Run a verb for the user's environment."""
        return self.checkout.inv(*words, "--env", ENV, seconds=seconds, check=check)

    def set_up(self) -> None:
        """Write an inventory of the user's own, bring the stack up, and deploy a second release."""
        self.checkout.inv("new", "app", ENV)
        variables = f"{CLONE}/inventory/group_vars/{ENV}.yml"
        self.host.write(variables, self.host.read(variables) + yaml.safe_dump(DECISIONS))
        self.host.run(f"cp -r {CLONE}/roles/celery_app/files/sample {SOURCE}")
        self._until_proven("up")
        tasks = f"{SOURCE}/sample/tasks.py"
        self.host.write(tasks, self.host.read(tasks) + VERSION.format(number=2))
        self._until_proven("deploy")

    def _until_proven(self, verb: str) -> None:
        """Run a verb until it ends well: the released proof gives a task 4 s, few for a busy machine."""
        wait_until(lambda: self.inv(verb, check=False).rc == 0, 900, f"the released `{verb}` ends well")

    def fill(self) -> None:
        """Leave data in the broker and in Redis, and make a backup below the state and one with a key."""
        # This leaves a record of outcomes in Redis.
        assert application.result(self.host, application.send(self.host, "sample.tasks.version")) == 2
        self.kept.fill()
        self.host.write(KEY, "a key of the user's\n", "0600")
        self.inv("backup")
        self.inv("backup", "--to", ENCRYPTED, "--key", KEY)

    def let_tasks_wait(self) -> None:
        """Stop a worker and send it a task, and one that is to run later."""
        HostService(self.host, STOPPED).stop()
        self.waiting[application.send(self.host, "sample.tasks.version")] = 2
        self.waiting[application.python(self.host, application.CLIENT + LATER, str(COUNTDOWN))] = 42

    def passwords(self) -> dict[str, str]:
        """All of them, by their names."""
        return dict(json.loads(self.host.read(f"{CLONE}/.state/{ENV}/secrets.json")))

    def pids(self) -> dict[str, int]:
        """The main process of each service."""
        return {name: HostService(self.host, name).pid() for name in SERVICES}
