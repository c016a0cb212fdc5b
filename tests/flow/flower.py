"""Asks the Flower of a running stack which tasks it shows."""

from __future__ import annotations

import json

from tests.support.checkout import Checkout

STATES = """
import base64, json, sys, urllib.request
login = base64.b64encode(b"flower:" + sys.stdin.read().encode()).decode()
asked = urllib.request.Request("http://127.0.0.1:5555/api/tasks", headers={"Authorization": "Basic " + login})
tasks = json.load(urllib.request.urlopen(asked, timeout=20))
print(json.dumps({name: task["state"] for name, task in tasks.items()}))
"""


def task_states(checkout: Checkout) -> dict[str, str]:
    """The state of each task that Flower knows from the events of workers, by the task's id."""
    password = checkout.inv("secrets", "flower").out.strip()
    return json.loads(checkout.host.run(["python3", "-c", STATES], stdin=password).out)
