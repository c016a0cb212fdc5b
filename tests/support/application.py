"""Runs Python with a deployed application's environment on a host, as the account of its services."""

from __future__ import annotations

import json
import shlex
from collections.abc import Sequence
from typing import Any

from tests.support.hosts import Host
from tests.support.remote import Remote
from tests.support.wait import wait_until

Machine = Host | Remote

CLIENT = """\
import json, sys
from celery import Celery
app = Celery("client")
app.config_from_object("stack_settings")
"""
SEND = "print(json.dumps(app.send_task(sys.argv[1], json.loads(sys.argv[2])).id))"
GET = "print(json.dumps(app.AsyncResult(sys.argv[1]).get(timeout=float(sys.argv[2]))))"

# Those whose result is not there, or says that they failed.
UNFINISHED = """\
ids = json.load(sys.stdin)
keys = [app.backend.get_key_for_task(one) for one in ids]
found = [json.loads(text)["status"] if text else "" for text in app.backend.mget(keys)]
print(json.dumps([one for one, status in zip(ids, found, strict=True) if status != "SUCCESS"]))
"""


def suffix(app: str) -> str:
    """What the names of an application's account, files and services end with; "" for the only one's."""
    return f"-{app}" if app else ""


def account(app: str = "") -> str:
    """The account of an application's services."""
    return f"celery{suffix(app)}"


def home(app: str = "") -> str:
    """Where an application's release is."""
    return f"/opt/rabbitry/apps/{app}/current" if app else "/opt/rabbitry/current"


def command(*words: str, app: str = "") -> list[str]:
    """The command line that starts a program of the environment (`python`, `celery`) in the folder `home`."""
    # The file is read alike by systemd and by a shell; nothing of it stands on a command line.
    file, programs = f"/etc/rabbitry/celery{suffix(app)}.env", f"{home(app).rpartition('/')[0]}/venv/bin"
    start = f'set -a && . {shlex.quote(file)} && exec {shlex.quote(programs)}/"$0" "$@"'
    return ["sh", "-c", start, *words]


def python(
    machine: Machine, source: str, *arguments: str, seconds: float = 60, user: str = "", app: str = ""
) -> Any:
    """Run `source` with the application importable; return the JSON document that it prints."""
    words = command("python", "-c", source, *arguments, app=app)
    return json.loads(machine.run(words, user=user or account(app), seconds=seconds, cwd=home(app)).out)


def unfinished(host: Host, tasks: Sequence[str]) -> list[str]:
    """The tasks that have left no good result."""
    words = command("python", "-c", CLIENT + UNFINISHED)
    said = host.run(words, user=account(), cwd=home(), stdin=json.dumps(tasks))
    return list(json.loads(said.out))


def send(machine: Machine, task: str, *arguments: object, app: str = "") -> str:
    """Send a task as any client would; return its id."""
    identifier: str = python(machine, CLIENT + SEND, task, json.dumps(arguments), app=app)
    return identifier


def result(machine: Machine, identifier: str, seconds: float = 20, app: str = "") -> Any:
    """Wait for a task's result."""
    return python(machine, CLIENT + GET, identifier, str(seconds), seconds=seconds + 20, app=app)


def check_call_and_schedule(inv):
    """Both work for the sample; `inv(verb, *words)` runs a command, and has no password for sudo."""

    def answer(verb, *words):
        return json.loads(inv(verb, "--json", *words).out)

    end = answer("call", "sample.maths.tasks.multiply", "2", "y=-3")
    assert (end["value"], end["queue"]) == (-6, "math")
    entries = wait_until(lambda: answer("schedule")["entries"], 60, "beat has written its schedule")
    assert {one["name"]: one["schedule"] for one in entries}["add-every-morning"] == "cron 30 7 * * *"
    # Its task has `ignore_result`.
    assert answer("schedule", "--run", "greet-every-thirty-seconds")["state"] == "SUCCESS"
