"""Checks or drains one running worker by remote control, in the release that it was started with.

Arguments: `check` or `drain`, the application's module, the worker's name, its queues as JSON, and seconds.
"""

from __future__ import annotations

import json
import sys
import time
from typing import Any

INTERNAL = ("celery.", "rabbitry.")


class Worker:
    def __init__(self, module: str, name: str, queues: str, seconds: str) -> None:
        from celery.app.utils import find_app
        from celery.utils.nodenames import default_nodename, host_format

        self.app = find_app(module)
        self.app.loader.import_default_modules()
        self.app.finalize()
        self.node = host_format(default_nodename(name))
        self.queues = json.loads(queues)
        self.end = time.monotonic() + float(seconds)
        self.has_sent_tasks = False
        self.times_empty = 0

    def ask(self, question: str) -> Any:
        """The worker's answer to a method of Celery's `inspect`; None without one."""
        left = min(2.0, max(0.1, self.end - time.monotonic()))
        inspect = self.app.control.inspect([self.node], timeout=left, limit=1)
        return (getattr(inspect, question)() or {}).get(self.node)

    def waiting(self) -> int:
        """The number of messages in the worker's queues."""
        with self.app.connection_for_read() as connection:
            channel = connection.default_channel
            # Redis knows no queue without a message.
            passive = connection.transport.driver_type == "amqp"
            return sum(channel.queue_declare(queue, passive=passive).message_count for queue in self.queues)

    def fault(self) -> dict[str, Any]:
        """What the worker lacks now; {} if it has started a task, or has emptied queues that got one each."""
        from stack_settings import stack_queue

        consumed = self.ask("active_queues")
        if consumed is None:
            return {"lacks": "does not answer", "mute": True}
        names = {queue["name"] for queue in consumed}
        if missing := [queue for queue in self.queues if queue not in names]:
            other = ", ".join(sorted(one for one in names - {*self.queues} if not one.startswith(INTERNAL)))
            other = other and f"it consumes from {other}"
            return {"lacks": f"does not consume from queue {', '.join(missing)}", "but": other}
        declared = {task for task in self.app.tasks if not task.startswith(INTERNAL)}
        registered = {task.partition(" [")[0] for task in self.ask("registered") or ()}
        registered = {task for task in registered if not task.startswith(INTERNAL)}
        if registered != declared:
            return {"missing": sorted(declared - registered), "strange": sorted(registered - declared)}
        if not self.has_sent_tasks:
            for queue in self.queues:
                options = {"queue": stack_queue(queue), "declare": [], "ignore_result": True}
                self.app.send_task("rabbitry.probe.add", (2, 3), **options)
            self.has_sent_tasks = True
        if sum(((self.ask("stats") or {}).get("total") or {}).values()):
            return {}
        messages = self.waiting() + len(self.ask("reserved") or ())
        self.times_empty = 0 if messages else self.times_empty + 1
        if self.times_empty > 1:
            return {}
        return {"lacks": "has begun no task", "but": f"{messages} wait", "mute": True}

    def check(self) -> None:
        """Print {} as soon as the worker works, or else its last fault."""
        while True:
            try:
                fault = self.fault()
            except Exception as error:
                fault = {"lacks": "cannot be asked", "but": f"{type(error).__name__}: {error}"}
            if not fault or "missing" in fault or time.monotonic() > self.end:
                break
            time.sleep(0.1)
        print(json.dumps(fault))

    def drain(self) -> None:
        """Stop the worker from consuming, and wait until it is idle."""
        for queue in self.ask("active_queues") or ():
            name = queue["name"]
            self.app.control.cancel_consumer(name, destination=[self.node], reply=True, limit=1, timeout=2)
        while time.monotonic() < self.end and (self.ask("reserved") or self.ask("active")):
            time.sleep(0.05)


if __name__ == "__main__":
    {"check": Worker.check, "drain": Worker.drain}[sys.argv[1]](Worker(*sys.argv[2:]))
