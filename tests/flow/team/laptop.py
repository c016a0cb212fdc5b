"""Projects as tutorials write them, and a developer with two terminals who runs them by `rabbitry dev`."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.support.hosts import Host
from tests.support.released.tool import VENV, Tool, wheel
from tests.support.terminal import Running, Screen, Shell, add_user

UP = 900
READY = r"dev +\| `worker` takes tasks"
# Celery, beat, celery_once and pika, all with the servers' default logins.
TUTORIAL = {
    "requirements.txt": "celery[redis]\ncelery_once\npika\n",
    ".env": "export GREETING='hello ${NOT_SET:-you}'\r\n",
    ".env.example": "GREETING=one of: hello / bonjour\nLEFT_OUT=yes\n",
    "celeryconfig.py": """\
CELERY_RESULT_BACKEND = "redis://127.0.0.1:6379/0"
CELERYBEAT_SCHEDULE = {"often": {"task": "tasks.add", "schedule": 3, "args": (20, 22)}}
""",
    "tasks.py": """\
import os

import redis
from celery import Celery
from celery_once import QueueOnce

app = Celery("tasks", broker="amqp://guest:guest@127.0.0.1:5672")
app.config_from_object("celeryconfig")
app.conf.ONCE = {"backend": "celery_once.backends.Redis", "settings": {"url": "redis://localhost:6379/0"}}


@app.task
def add(x, y):
    return x + y


@app.task
def greet():
    return os.environ["GREETING"] + os.environ.get("LEFT_OUT", "")


@app.task
def visit():
    return redis.Redis().incr("visits")


@app.task(base=QueueOnce)
def once(key):
    return key
""",
    "send.py": """\
import pika

channel = pika.BlockingConnection(pika.ConnectionParameters("localhost")).channel()
channel.queue_declare(queue="hello", durable=True)
channel.confirm_delivery()
channel.basic_publish("", "hello", "Hello World!", pika.BasicProperties(delivery_mode=2))
""",
    "receive.py": """\
import pika

channel = pika.BlockingConnection(pika.ConnectionParameters("localhost")).channel()
print(next(channel.consume("hello", auto_ack=True))[2].decode())
""",
}
# It has no environment yet, a command of its own for the worker, and the tutorial's broker.
OWN_COMMANDS = {
    "requirements.txt": "celery[redis]\ndjango\n",
    "Procfile": "web: gunicorn blog.wsgi\nworker: python manage.py celery worker -c 1\n",
    "manage.py": """\
import os
import sys

from django.core.management import execute_from_command_line

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "blog.settings")
if sys.argv[1] == "celery":
    from blog.celery import app

    app.started_by = "manage.py"
    app.start(sys.argv[2:])
else:
    execute_from_command_line(sys.argv)
""",
    "blog/__init__.py": "",
    "blog/celery.py": """\
from celery import Celery

app = Celery("blog")


@app.task(name="starter")
def starter():
    return app.started_by
""",
    "blog/settings.py": 'SECRET_KEY = "x"\nDEBUG = True\nROOT_URLCONF = "blog.urls"\n',
    "blog/urls.py": "from django.http import HttpResponse\nfrom django.urls import path\n\n"
    'urlpatterns = [path("", lambda request: HttpResponse("the blog"))]\n',
}


@dataclass
class Laptop:
    """The user `dev` in a project's folder: `dev` runs in the first terminal, the rest in the second."""

    host: Host
    first: Shell
    second: Shell
    dev: Running | None = None

    def enter(self, name: str, files: Mapping[str, str] = {}) -> None:
        """Go to a project's folder, with these further files."""
        for path, text in files.items():
            line = 'mkdir -p "$(dirname "$0")" && cat >"$0"'
            self.host.run(["sh", "-c", line, f"/home/dev/{name}/{path}"], user="dev", stdin=text)
        for shell in (self.first, self.second):
            shell.type(f"cd ~/{name}")

    def type(self, line: str, *, check: bool = True) -> str:
        """What a command prints in the second terminal."""
        return self.screen(line, check=check).text.partition("\n")[2].strip()

    def screen(self, line: str, *, check: bool = True) -> Screen:
        return self.second.type(line, check=check, seconds=UP)

    def python(self, code: str) -> str:
        """The last line that a program prints in the project's environment, an error too."""
        line = f".venv/bin/python -c {shlex.quote(code)} 2>&1 | tail -n 1"
        return self.type(line)

    def start(self, options: str = "", *, answers: int = 0) -> str:
        """Start `dev`, answer so many questions with yes, and return its output until a worker is ready."""
        if self.dev:
            self.stop()
        self.dev = self.first.begin(f"rabbitry dev {options}".strip())
        for _ in range(answers):
            self.dev.shows(re.escape("[y/N] "), seconds=UP)
            self.dev.press("y\n")
        self.dev.shows(READY, seconds=UP)
        print(self.dev.text)
        return self.dev.text

    def stop(self) -> None:
        assert self.dev
        self.dev.press("\x03")
        assert self.dev.ends() == 0, self.dev.text
        self.dev = None


def shop(broker: str | None, backend: str | None) -> dict[str, str]:
    """The files of the README's project, with these addresses in its code."""
    tasks = f"""\
from celery import Celery

app = Celery("shop", broker={broker!r}, backend={backend!r})
app.conf.beat_schedule = {{"hourly": {{"task": "shop.tasks.add", "schedule": 3600, "args": (20, 22)}}}}


@app.task
def add(x, y):
    return x + y
"""
    return {"requirements.txt": "celery[redis]\n", "shop/__init__.py": "", "shop/tasks.py": tasks}


@contextmanager
def with_rabbitry(label: str, folder: Path, *groups: str, bare: bool = False) -> Iterator[Laptop]:
    """A host with the command `rabbitry`, and a user in these groups; the wheel is built in `folder`."""
    host = Host.start("trixie", "systemd", label=label, bare=bare)
    try:
        Tool.by_root(host, wheel(folder / "wheel"))
        host.run(["ln", "-s", f"{VENV}/bin/rabbitry", f"{VENV}/bin/uv", "/usr/local/bin"])
        add_user(host, "dev", *groups)
        with Shell.of(host, "dev") as first, Shell.of(host, "dev") as second:
            for shell in (first, second):
                # Hosts of tests may have an authority of their own between them and the packages.
                shell.type("export UV_SYSTEM_CERTS=1")
            yield Laptop(host, first, second)
    finally:
        host.remove()
