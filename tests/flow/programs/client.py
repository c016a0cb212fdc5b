"""Asks two ports as a reverse proxy does, the other one when the first fails; prints how often both did."""

import itertools
import signal
import sys
import urllib.error
import urllib.request

PORTS = (8000, 8001)
ended = []
signal.signal(signal.SIGTERM, lambda *_: ended.append(True))
asked = lost = 0
for first in itertools.cycle(range(2)):
    for port in (PORTS[first], PORTS[1 - first]):
        try:
            urllib.request.urlopen(f"http://127.0.0.1:{port}/sample/health.txt", timeout=10).read()
            break
        except (OSError, urllib.error.HTTPError):
            continue
    else:
        lost += 1
    asked += 1
    if ended:
        break
sys.stdout.write(f"{asked} {lost}\n")
