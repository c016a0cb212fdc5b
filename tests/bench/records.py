"""Counts each record that the stack promises of a task where it arrives: in the log, Flower and outcomes."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping

from tests.support.checkout import CLONE, Checkout

FETCH = """\
import base64, json, urllib.request as web
login = {{"Authorization": "Basic " + base64.b64encode({login!r}.encode()).decode()}}
print(json.dumps(web.urlopen(web.Request("http://127.0.0.1:{port}/metrics", headers=login)).read().decode()))
"""


def counted(checkout: Checkout, apps: Mapping[str, Mapping[str, object]], task: str) -> dict[str, int]:
    """{a record of an application: of how many runs of `task` it has}; `apps` are their `stack_apps`."""
    host, counts = checkout.host, {}
    model = json.loads(host.read(f"{CLONE}/.state/local/stack.json"))
    flowers = {app["name"]: app["flower"] for app in model["apps"]}
    outcomes = json.loads(checkout.inv("status", "--all", "--json", check=False).out)["tasks"]
    secrets = json.loads(host.read(f"{CLONE}/.state/local/secrets.json"))
    for name, keys in apps.items():
        if keys.get("task_outcomes", True):
            own = (one for one in outcomes if (one["app"], one["task"]) == (name, task))
            counts[f"outcomes of {name}"] = sum(one["succeeded"] for one in own)
        if "log" in keys["task_records"]:
            log = host.run(["journalctl", f"--unit=stack-worker-{name}-*", "--output=cat"]).out
            for word in ("received", "succeeded"):
                counts[f"`{word}` in the log of {name}"] = len(re.findall(rf"Task {task}\[\S+\] {word}", log))
        if "flower" in keys["task_records"]:
            login = "flower:" + secrets.get(f"flower/{name}", secrets.get("flower", ""))
            metrics = host.script(FETCH.format(login=login, port=flowers[name]["port"]))
            events = re.findall(
                rf'flower_events_total\{{task="{task}",type="task-succeeded".*\}} (\S+)', metrics
            )
            counts[f"Flower of {name}"] = round(sum(map(float, events)))
    return counts


def assert_all_arrived(
    checkout: Checkout, apps: Mapping[str, Mapping[str, object]], task: str, sent: int
) -> bool:
    """Raise AssertionError unless each record has the `sent` tasks."""
    wrong = {record: count for record, count in counted(checkout, apps, task).items() if count != sent}
    assert not wrong, f"{sent} tasks have run, but the records have other numbers: {wrong}"
    return True
