"""What `call` and `schedule` do for the sample application, wherever its stack runs."""

import json

from tests.support.wait import wait_until


def check_sample(inv):
    """`inv(verb, *words)` runs a verb on the stack, and has no password for sudo."""

    def answer(verb, *words):
        return json.loads(inv(verb, "--json", *words).out)

    end = answer("call", "sample.maths.tasks.multiply", "2", "y=-3")
    assert (end["value"], end["queue"]) == (-6, "math")
    entries = wait_until(lambda: answer("schedule")["entries"], 60, "beat has written its schedule")
    assert {one["name"]: one["schedule"] for one in entries}["add-every-morning"] == "cron 30 7 * * *"
    # Its task has `ignore_result`.
    assert answer("schedule", "--run", "greet-every-thirty-seconds")["state"] == "SUCCESS"
