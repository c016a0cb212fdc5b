"""Sends the sample's tasks until it is ended, and prints a ledger; runs inside a test host.

A line has the time at which a task was sent whose result has come back.
"""

import os
import signal
import threading
import time

from sample.celery import app  # type: ignore[import-not-found]

# Seconds between two tasks, and for one task.
PAUSE, PATIENCE = 2, 8
never = threading.Event()


def send() -> None:
    sent = time.time()
    with app.connection_for_write() as connection:
        # A sender that declared its queue would mend some of the troubles.
        task = app.send_task("sample.tasks.add", (1, 2), connection=connection, declare=[], retry=False)
    while app.backend.get_task_meta(task.id)["result"] != 3:
        never.wait(0.2)
    print(sent, flush=True)


if __name__ == "__main__":
    # The first task imports all that the others need, so the sender outlives a broken virtualenv.
    send()
    while not never.wait(PAUSE):
        # A process for each task, because a frozen server lets its client wait without an end.
        if not os.fork():
            try:
                signal.alarm(PATIENCE)
                app.backend.result_consumer.on_after_fork()
                send()
            finally:
                os._exit(0)
        os.wait()
