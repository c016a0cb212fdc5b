"""Ten minutes of bursts, long tasks, retries and countdowns, with the watcher and the usual thresholds."""

import time
from pathlib import Path

import deployed
from situations import SITUATIONS, Situation

SCHEDULE = {"beat_schedule": {"cleanup": {"task": "shop.periodic", "schedule": 45}}}
SITUATIONS["healthy"] = Situation(print, pools=("prefork",), processes=2, settings=SCHEDULE, has_page=True)
# {half minute: the seconds of a long task}. While two of them run, a burst arrives.
LONG = {1: 400, 6: 100, 15: 100}

project = deployed.Deployed(1, 0, "healthy", "rabbitmq")
deployed.up([project], has_watcher=True, wait=300, longest_task=300)
(project.folder / "page").write_text("200 OK")
project.start()
began = time.monotonic()
for step in range(20):
    if step in LONG:
        project.send(1, seconds=LONG[step])
    project.send(400 if step in (0, 7, 14) else 3, seconds=0.05)
    project.send(2, task="flaky")
    project.send(2, countdown=400 if step == 0 else 20)
    project.pause(began + 30 * step + 20 - time.monotonic())
    done = deployed.run("./inv", "status")
    print(first_line := done.stdout.partition("\n")[0], flush=True)
    # After a minute a long run is overdue, since the task usually takes 50 ms. That is said, and no finding.
    is_long = any(1 <= step - start <= seconds / 30 + 1 for start, seconds in LONG.items())
    assert ("no findings" if is_long and "overdue)" in first_line else "nothing wrong") in first_line, done
assert project.until(lambda: len(project.lines("effects")) == len(project.sent), 120)
assert not project.faults(time.time())
assert not (told := Path("/var/lib/rabbitry/watch/told.json")).exists(), told.read_text()
