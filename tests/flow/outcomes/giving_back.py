"""Tells a worker whose tasks hang to give back the others, and prints as JSON which worker began each task.

Argument: the pool. The broker is that of CELERY_BROKER_URL, and the stack's modules are on the path.
"""

import json
import os
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

from celery import Celery

QUEUE = "giving-back"
# Tasks 0 and 1 run, 2 to 7 are reserved, 8 has a countdown, and 9 is sent after the bad worker's end.
EXPECTED = [[number, "bad" if number < 2 else "good"] for number in range(10)]

app = Celery("giving_back")
app.conf.update(task_default_queue=QUEUE, task_ignore_result=True, worker_prefetch_multiplier=4)


def wait(condition):
    for _ in range(1200):
        if condition():
            return
        threading.Event().wait(0.1)
    raise TimeoutError(begun())


def place(name):
    return Path(os.environ["GIVING_BACK"], name)


def begun():
    return sorted(json.loads(line) for line in place("begun").read_text().splitlines())


def work(number):
    with place("begun").open("a") as file:
        print(json.dumps([number, os.environ["WORKER"]]), file=file)
    wait(lambda: os.environ["WORKER"] == "good" or place("go").exists())


TASKS = [app.task(name=f"work.{is_late}", acks_late=is_late)(work) for is_late in (False, True)]


def start(name, pool):
    words = [
        "-A",
        "giving_back",
        "worker",
        "-I",
        "rabbitry_give_back",
        "-c2",
        "-P",
        pool,
        "-n",
        f"{name}@here",
    ]
    return subprocess.Popen(
        [sys.executable, "-m", "celery", *words, "--without-mingle", "--without-gossip"],
        env={**os.environ, "WORKER": name},
        cwd=Path(__file__).parent,
        stdout=sys.stderr,
    )


def main(pool):
    os.environ["GIVING_BACK"] = tempfile.mkdtemp()
    place("begun").touch()
    ask = app.control.inspect(["bad@here"], timeout=2, limit=1)
    workers = [start("bad", pool)]
    try:
        TASKS[0].apply_async((8,), countdown=12)
        for number in range(8):
            wait(lambda: len(begun()) >= min(number, 2))  # noqa: B023
            TASKS[number % 2].delay(number)
        wait(lambda: len({one["id"] for one in (ask.reserved() or {}).get("bad@here", ())}) >= 6)
        wait(
            lambda: app.control.broadcast("rabbitry_give_back", destination=["bad@here"], reply=True, limit=1)
        )
        workers.append(start("good", "solo"))
        wait(lambda: len(begun()) >= 9)
        place("go").touch()
        wait(lambda: len(begun()) >= 9 and ask.active() == ask.reserved() == {"bad@here": []})
        workers[0].terminate()
        workers[0].wait(60)
        TASKS[0].delay(9)
        wait(lambda: [9, "good"] in begun())
    finally:
        place("go").touch()
        for worker in workers:
            worker.terminate()
            worker.wait(60)
    print(json.dumps(begun()))


if __name__ == "__main__":
    main(*sys.argv[1:])
