"""A project under `rabbitry dev` on found servers, and the ledger of what its users have got."""

import json
import os
import random
import shutil
import signal
import subprocess
import sys
import time
from collections import Counter
from contextlib import closing, suppress
from http.client import HTTPConnection
from pathlib import Path
from threading import Event

from celery import Celery
from kombu.exceptions import OperationalError
from redis import Redis, RedisError
from situations import SITUATIONS

HERE, PROJECTS = Path(__file__).parent, Path("/var/tmp/situations")
REDIS, AMQP, API = "redis://localhost:6390", "amqp://ledger:ledger@localhost:5672", 15672
WAIT, LONGEST_TASK = 10, 16
# Seconds after the look in which a queue with due tasks must have an effect, and for a start.
PATIENCE, START = 20, 240
# A task is left behind once so many later ones of its queue have had their effect.
OVERTAKEN = 5


class Project:
    def __init__(self, seed, number, name, broker):
        self.situation, self.random = SITUATIONS[name], random.Random(f"{seed} {name}")
        self.folder, self.sent, self.started = PROJECTS / f"shop{number}", [], []
        self.name, self.broker, self.port, self.headers = name, broker, 8100 + number, dict
        self.pool = self.random.choice(self.situation.pools)
        self.has_api = broker == "rabbitmq" and self.random.random() < 0.5
        self.settings = {
            "broker_url": f"{AMQP}/ledger{number}" if broker == "rabbitmq" else f"{REDIS}/{number}",
            "result_backend": f"{REDIS}/{number}",
            "task_acks_late": self.random.random() < 0.3,
            "task_routes": {"shop.report": {"queue": "reports"}},
            **self.situation.settings,
        }
        self.app = Celery(set_as_current=False)
        self.app.conf.update(self.settings)

    def pause(self, seconds):
        Event().wait(seconds)

    def until(self, condition, seconds):
        end = time.monotonic() + seconds
        while not condition() and time.monotonic() < end:
            self.pause(0.5)
        return condition()

    def run(self, name, words, ready, count=1, cwd=None):
        log = self.folder / f"{name}.log"
        with log.open("w") as output:
            streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
            process = subprocess.Popen(words, cwd=cwd or self.folder, start_new_session=True, **streams)
        self.started.append(process)
        assert self.until(lambda: log.read_text().count(ready) >= count, START), log.read_text()

    def write_code(self, folder):
        folder.mkdir(parents=True, exist_ok=True)
        self.code = Path(shutil.copy(HERE / "shop.py", folder))
        if self.situation.time_zone:
            shutil.copy(HERE / "table.py", folder)
        own = {"ledger": str(self.folder), "time_zone": self.situation.time_zone}
        (folder / "settings.json").write_text(json.dumps(self.settings | own))

    def start(self):
        self.write_code(self.folder)
        (self.folder / ".venv").symlink_to(sys.prefix)
        options = f"-P {self.pool} -c {self.situation.processes} -l info --without-mingle --without-gossip"
        lines = [
            f"worker{number}: celery -A shop worker -n w{number}@%h {queues} {options}\n"
            for number, queues in enumerate(self.situation.workers)
        ]
        web = f"web: gunicorn shop:page -b 127.0.0.1:{self.port}\n" if self.situation.has_page else ""
        (self.folder / "Procfile").write_text("".join([*lines, web]))
        self.run("dev", ["rabbitry", "dev", "--yes"], " ready.", len(lines))

    def start_stranger(self):
        words = ["-b", self.app.conf.broker_url, "worker", "-P", "solo", "-n", "old@%h", "-l", "info"]
        self.run("stranger", [sys.executable, "-m", "celery", *words, "--without-mingle"], " ready.")

    def save_code(self):
        with self.code.open("a") as code:
            code.write(f"VERSION = {time.time()}\n")

    def restart_beat(self):
        self.save_code()

    def redis_as_admin(self):
        return Redis.from_url(self.app.conf.broker_url)

    def block_senders(self, *, blocks=True):
        if self.broker == "redis":
            self.redis_as_admin().config_set("min-replicas-to-write", int(blocks))
        else:
            limit = "9000GB" if blocks else "50MB"
            subprocess.run(["sudo", "rabbitmqctl", "-q", "set_disk_free_limit", limit], check=True)

    def children(self, pid):
        listed = subprocess.run(["ps", "-o", "pid=", "--ppid", str(pid)], capture_output=True, check=False)
        return [int(word) for word in listed.stdout.split()]

    def below(self, pid):
        return [one for child in self.children(pid) for one in (child, *self.below(child))]

    def worker_pid(self):
        (answer,) = self.app.control.inspect(timeout=30, limit=1).stats().values()
        return answer["pid"]

    def cause(self, task, queue="celery"):
        """Send a task that has no effect, and so is not in the ledger."""
        self.app.send_task(f"shop.{task}", queue=queue)
        self.pause(3)

    def send(self, count, task="work", queue="celery", seconds=0, by_worker=False, **options):
        """Send tasks from outside of the project, or let one of its workers send them."""
        for _ in range(count):
            arguments = (len(self.sent), *[seconds] * bool(seconds))
            self.sent.append((queue, time.time() + options.get("countdown", 0)))
            sent = {"name": f"shop.{task}", "args": arguments, "queue": queue, **options}
            sent = {"name": "shop.forward", "kwargs": sent} if by_worker else sent
            with suppress(OperationalError, RedisError):
                self.app.send_task(**sent, ignore_result=True, headers=self.headers())

    def status(self, wait=WAIT):
        """Run `status` with this threshold in the project's model."""
        (path,) = Path.home().glob(f".local/share/rabbitry/found/{self.folder.name}-*/**/stack.json")
        model = json.loads(path.read_text())
        model["alerts"]["wait_seconds"], model["apps"][0]["longest_task"] = wait, LONGEST_TASK
        if self.has_api:
            model["endpoints"]["management"] = {**model["endpoints"]["amqp"], "port": API}
        path.write_text(json.dumps(model))
        return subprocess.run(
            ["rabbitry", "status"], cwd=self.folder, capture_output=True, text=True, check=False
        )

    def lines(self, name):
        """(number of the task, time) of each line that the tasks have written into a file."""
        lines = path.read_text().splitlines() if (path := self.folder / name).exists() else []
        return [(int(number), float(moment)) for number, moment in map(str.split, lines)]

    def longest_wait(self, moment):
        """The age that the oldest waiting task had at a moment."""
        begun = {number for number, start in self.lines("starts") if start < moment}
        return max([0, *(moment - due for number, (_, due) in enumerate(self.sent) if number not in begun)])

    def faults(self, look):
        """What the users have not got, apart from an early start."""
        begun = {number for number, start in self.lines("starts") if start < look}
        wrong = {
            "no effect": not self.until(lambda: self.flows(look), PATIENCE),
            "lost": not self.until(lambda: begun <= dict(self.lines("effects")).keys(), PATIENCE),
            "twice": max(Counter(number for number, _ in self.lines("effects")).values(), default=0) > 1,
            "not sent": "beat_schedule" in self.settings and not self.has_periodic_run(look),
            "no page": self.situation.has_page and self.page() >= 500,
        }
        return [name for name, is_so in wrong.items() if is_so]

    def has_periodic_run(self, look):
        (entry,) = self.settings["beat_schedule"].values()
        return any(moment > look - 3 * entry["schedule"] - PATIENCE for _, moment in self.lines("periodic"))

    def page(self):
        with closing(HTTPConnection("127.0.0.1", self.port, timeout=START)) as connection, suppress(OSError):
            connection.request("GET", "/")
            return connection.getresponse().status
        return 502

    def flows(self, look):
        """Whether each queue with due tasks has had an effect since the look, and has left none behind."""
        effects = dict(self.lines("effects"))
        for queue in {queue for queue, _ in self.sent}:
            own = [number for number, (name, due) in enumerate(self.sent) if name == queue and due < look]
            open_ = [number for number in own if number not in effects]
            later = [number for number in own if open_ and number > open_[0] and number in effects]
            if open_ and (len(later) >= OVERTAKEN or not any(effects.get(one, 0) > look for one in own)):
                return False
        return True

    def stop(self):
        if self.situation.is_alone:
            self.block_senders(blocks=False)
        for process in self.started:
            for pid in (*self.below(process.pid), process.pid):
                with suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            process.wait()
        self.app.close()
