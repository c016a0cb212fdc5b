"""Runs on a host, in a project: saves tasks.py under a command that reloads it, and prints the seconds.

Reads {"command", "saves": how many, "variables": those of a client}. The sender is connected before a save.
"""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

# Seconds before a save, in which the processes end their start, and between two tasks.
CALM, STEP = 2.0, 0.05


def main() -> None:
    asked = json.load(sys.stdin)
    os.environ.update(asked["variables"])
    from celery import Celery

    sender, tasks = Celery(), Path("tasks.py")

    def save(version: int) -> None:
        tasks.write_text(re.sub(r"return \d+", f"return {version}", tasks.read_text()))

    def wait_for(version: int) -> None:
        while sender.send_task("tasks.version").get(120) != version:
            time.sleep(STEP)

    first, seconds = time.time_ns(), []
    save(first)
    with subprocess.Popen(asked["command"], stdout=sys.stderr) as process:
        try:
            wait_for(first)
            # The first restart does not count: it may compile what the start has not.
            for version in range(first + 1, first + asked["saves"] + 2):
                time.sleep(CALM)
                began = time.monotonic()
                save(version)
                wait_for(version)
                seconds.append(time.monotonic() - began)
        finally:
            process.send_signal(signal.SIGINT)
    print(json.dumps(seconds[1:]))


if __name__ == "__main__":
    main()
