"""Runs a command and signals it within one of its phases; prints {"code", "phases", "output", "was_hit"}.

Runs on a controller: driver.py SIGNAL PHASES_BEFORE SECONDS COMMAND…. The signal comes SECONDS after the
command has printed so many phases, or when it prints the next one. SIGINT goes to the process group, as from
a terminal; any other signal only to the command. With the signal 0 the command runs to its end.
"""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
import threading
from contextlib import suppress

# A line of `Phase` in rabbitry/report.py.
PHASE = re.compile(r"[+=x] (.+?) +(\d+\.\d) s  ")


def main(number: int, before: int, seconds: float, command: list[str]) -> None:
    phases: list[tuple[str, float]] = []
    lines, sent = list[str](), threading.Event()
    # Whoever has started this program in the background may have made it ignore the signal.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    process = subprocess.Popen(command, text=True, start_new_session=True, **pipes)

    def send() -> None:
        if number and not sent.is_set() and process.poll() is None:
            sent.set()
            with suppress(ProcessLookupError):
                (os.killpg if number == signal.SIGINT else os.kill)(process.pid, number)

    timer = threading.Timer(seconds, send)
    if not before:
        timer.start()
    for line in process.stdout or ():
        lines.append(line)
        if found := PHASE.match(line):
            phases.append((found[1], float(found[2])))
            if len(phases) == before:
                timer.start()
            elif len(phases) > before:
                send()
    timer.cancel()
    answer = {"code": process.wait(), "phases": phases, "output": "".join(lines), "was_hit": sent.is_set()}
    print(json.dumps(answer))


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]), float(sys.argv[3]), sys.argv[4:])
