"""Asks two ports as a reverse proxy does, the other one when the first fails; prints what was lost."""

import http.client
import itertools
import signal
import sys
import urllib.request

PORTS = (8000, 8001)


def answered(ports):
    for port in ports:
        try:
            answer = urllib.request.urlopen(f"http://127.0.0.1:{port}/sample/health.txt", timeout=10)
        except OSError:
            continue
        # The proxy has passed the headers on, and cannot ask the other port any more.
        try:
            return bool(answer.read())
        except (OSError, http.client.IncompleteRead):
            return False
    return False


ended = []
signal.signal(signal.SIGTERM, lambda *_: ended.append(True))
asked = lost = 0
for ports in itertools.cycle((PORTS, PORTS[::-1])):
    asked += 1
    lost += not answered(ports)
    if ended:
        break
sys.stdout.write(f"{asked} {lost}\n")
