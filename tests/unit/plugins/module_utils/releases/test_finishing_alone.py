"""After an interrupted deployment, no worker is shut down before its tasks have ended."""

from __future__ import annotations

from types import SimpleNamespace

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import worker


class Interrupted(worker.Workers):
    """`old` has a task until second 10, and its temporary worker until 20; `gone` was removed earlier."""

    def __init__(self):
        self.cancelled, self.temporary = ["gone", "old"], {"old.temporary": "old"}
        self.queues, self.busy_until = {"old": [], "old.temporary": ["a"]}, {"old": 10, "old.temporary": 20}
        self.now, self.ended = 0, {}
        self.app = SimpleNamespace(control=SimpleNamespace(shutdown=self.shutdown))

    def node(self, name):
        return name

    def ask(self, name, question):
        if self.now in (3, 4):
            raise ConnectionError
        return self.queues.get(name)

    def tasks(self, name):
        return [{}] if self.now < self.busy_until[name] else []

    def cancel(self, name, gives_back):
        self.cancelled.append(name)
        self.queues[name] = []

    def shutdown(self, destination):
        self.ended[destination[0]], self.queues[destination[0]] = self.now, ["a"]

    def sleep(self, seconds):
        self.now += seconds
        if self.now == 30:
            self.cancelled.remove("gone")  # the alarm would end the program


def test_each_worker_ends_when_it_is_idle_also_after_the_broker_was_away(monkeypatch):
    workers = Interrupted()
    monkeypatch.setattr(worker, "time", workers)
    monkeypatch.setattr(worker, "signal", SimpleNamespace(alarm=lambda _: None))
    workers.finish_alone()
    assert workers.ended == {"old": 10, "old.temporary": 20}
