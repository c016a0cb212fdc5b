"""Imported by each project of the catalogue: writes what its processes see into the folder `seen`."""

import json
import os
import pwd
import re
import resource
import signal
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from importlib.metadata import version
from pathlib import Path

from celery import shared_task, signals
from wait import wait_until

SEEN = Path(__file__).with_name("seen")


def note(name, value=None):
    if not SEEN.is_dir():
        return  # in a release
    draft = SEEN / f".{name}.{os.getpid()}"
    draft.write_text(json.dumps(value, default=repr))
    draft.replace(SEEN / name)


def view(app):
    with app.connection_for_read() as connection:
        broker = connection.as_uri(include_password=True)
    settings = app.conf.table(with_defaults=True, censored=False)
    return {
        "variables": dict(os.environ),
        "settings": {**settings, "include": sorted(settings["include"])},
        "broker": broker,
        "folder": str(Path.cwd()),
        "open files": resource.getrlimit(resource.RLIMIT_NOFILE),
        "blocked signals": sorted(signal.pthread_sigmask(signal.SIG_BLOCK, [])),
    }


@signals.worker_ready.connect
def worker_ready(sender, **_):
    queues = sorted(sender.app.amqp.queues.consume_from)
    note(f"process-{queues[0]}", {**view(sender.app), "node": sender.hostname, "queues": queues})


@signals.task_received.connect
def task_received(request, **_):
    if request.name == "mark":
        note(f"received-{request.args[0]}")


@signals.worker_shutting_down.connect
def shutting_down(**_):
    """A task lasts until its worker is asked to end."""
    note("asked")


@shared_task(name="mark")
def mark(name, waits=False):
    note(f"begun-{name}")
    if waits:
        wait_until((SEEN / "asked").exists, 300, every=0.02)
    note(f"ended-{name}")


@shared_task(name="report", bind=True)
def report(self):
    """What a task runs with, by the words with which a screen has to name a difference."""

    def names_in(file):
        path = SEEN.with_name(file)
        return re.findall(r"(?m)^[\w-]+", path.read_text()) if path.exists() else []

    own = self.app.conf.get("own", {})
    # A project lists what it has read in the order of that file.
    values = own.values() if isinstance(own, dict) else own if isinstance(own, list) else [own]
    with self.app.connection_for_read() as connection:
        broker = re.sub("//.*@", "//", connection.as_uri()).replace("127.0.0.1", "localhost")
    found = {
        **{name: os.environ.get(name) for name in names_in("variables.txt")},
        **dict(zip(names_in("variables.txt"), values, strict=False)),
        **{name: version(name) for name in names_in("requirements.txt")},
        "broker": broker,
        "Python": "{}.{}".format(*sys.version_info),
        "stack_app_run_as": pwd.getpwuid(os.getuid()).pw_name,
        "prepare.py": SEEN.with_name("prepared").exists(),
    }
    note("report", found)
    return found


def serve(app, port):
    with HTTPServer(("127.0.0.1", port), BaseHTTPRequestHandler) as server:
        note("process-web", view(app))
        server.serve_forever()
