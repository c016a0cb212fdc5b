"""Two applications whose programs send chains faster than their workers run them."""

from __future__ import annotations

from collections import Counter
from contextlib import contextmanager

from tests.support.application import account
from tests.support.checkout import CLONE
from tests.support.wait import wait_until

STEPS = ("charge", "pack", "ship")
APP = {
    "source": f"{CLONE}/tests/flow/services/app",
    "module": "orders",
    "flower": False,
    "beat": False,
    "workers": [{"name": "default", "concurrency": 6}],
    "programs": [{"name": "sender", "command": "python orders.py"}],
}
# One has late acknowledgement; the other has Celery's defaults.
APPS = [
    {**APP, "name": "late", "acknowledge": "late"},
    {**APP, "name": "early", "environment": {"OWN_SETTINGS": "yes"}},
]


class Stream:
    """The chains of one application."""

    def __init__(self, host, app):
        self.host, self.app = host, app
        self.data = host.run(f". /etc/rabbitry/celery-{app}.env; echo $RABBITRY_DATA").out.strip()
        host.run("rm -f sent began ran; touch flowing", cwd=self.data, user=account(app))

    def lines(self, name):
        return self.host.run(["cat", name], cwd=self.data, check=False).out.split()

    def flows(self, more=8):
        """Wait until so many more steps have ended, while others run."""
        goal = len(self.lines("ran")) + more
        wait_until(lambda: len(self.lines("began")) > len(self.lines("ran")) >= goal, 180, "tasks run")

    def end(self):
        self.host.run(["rm", "flowing"], cwd=self.data)

    def lost(self):
        return {f"{order}:{step}" for order in self.lines("sent") for step in STEPS} - {*self.lines("ran")}


@contextmanager
def each_task_runs_once(host, drain_seconds=120):
    """Send chains before, during and after the block; fail if a step is lost or begins twice."""
    streams = [Stream(host, app["name"]) for app in APPS]
    for stream in streams:
        stream.flows()
    yield streams
    for stream in streams:
        stream.flows()
    for stream in streams:
        stream.end()
    for stream in streams:
        wait_until(lambda one=stream: not one.lost(), drain_seconds, f"all steps of `{stream.app}` have run")
        twice = [step for step, count in Counter(stream.lines("began")).items() if count > 1]
        print(f"{stream.app}: {len(stream.lines('sent'))} chains sent, {len(twice)} steps ran twice")
        assert not twice
