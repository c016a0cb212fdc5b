"""Stops workers in a stream of short tasks, and prints as JSON the tasks that did not begin exactly once.

The broker is that of CELERY_BROKER_URL, and the stack's modules are on the path.
"""

import json
import os
import subprocess
import sys
import tempfile
import threading
from collections import Counter
from pathlib import Path

from celery import Celery

STOPS, TASKS_OF_A_WORKER = 5, 200

app = Celery("stopping")
app.conf.update(task_default_queue="stopping", task_ignore_result=True)


def work(number):
    with Path(os.environ["BEGUN"]).open("a") as file:
        print(number, file=file)


TASKS = [app.task(name=f"work.{is_late}", acks_late=is_late)(work) for is_late in (False, True)]


def begun():
    return [int(number) for number in Path(os.environ["BEGUN"]).read_text().split()]


def work_until(pool, condition):
    words = ["-A", "stopping", "worker", "-I", "rabbitry_give_back", "-c4", "-P", pool, "--without-mingle"]
    command = [sys.executable, "-m", "celery", *words, "--without-gossip"]
    with subprocess.Popen(command, cwd=Path(__file__).parent, stdout=sys.stderr) as worker:
        try:
            while worker.poll() is None and not condition():
                threading.Event().wait(0.005)
        finally:
            worker.terminate()


def main():
    os.environ["BEGUN"] = tempfile.mkstemp()[1]
    numbers = range(STOPS * TASKS_OF_A_WORKER)
    for number in numbers:
        TASKS[number % 2].delay(number)
    for _ in range(STOPS):
        goal = len(begun()) + 20
        work_until("prefork", lambda: len(begun()) >= goal)  # noqa: B023
    # What went back to the queue is ahead of this one.
    TASKS[0].delay(-1)
    work_until("solo", lambda: -1 in begun())
    counts = Counter(begun())
    print(json.dumps({number: counts[number] for number in numbers if counts[number] != 1}))


if __name__ == "__main__":
    main()
