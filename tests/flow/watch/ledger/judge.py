"""Runs seeded situations under `rabbitry dev`, and prints what `status` and the ledger say of each, as JSON.

Arguments: the seed, and optionally names of situations. It runs in a test host, in the projects' environment.
"""

import json
import os
import random
import shutil
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from threading import Event

from celery import Celery
from situations import SITUATIONS

HERE, PROJECTS = Path(__file__).parent, Path.home() / "situations"
REDIS, AMQP, API = "redis://localhost:6390", "amqp://ledger:ledger@localhost:5672", 15672
THRESHOLDS, LONGEST_TASK = {"wait_seconds": 10}, 16
# Seconds after the look in which a queue with due tasks must have an effect, and for a start.
PATIENCE, START = 20, 240
# A task is left behind once so many later ones of its queue have had their effect.
OVERTAKEN = 5
AT_ONCE = 5


class Project:
    def __init__(self, seed, number, name, broker):
        self.situation, self.random = SITUATIONS[name], random.Random(f"{seed} {name}")
        self.folder, self.sent, self.started = PROJECTS / f"shop{number}", [], []
        self.pool = self.random.choice(self.situation.pools)
        self.has_api = broker == "rabbitmq" and self.random.random() < 0.5
        self.settings = {
            "broker_url": f"{AMQP}/ledger{number}" if broker == "rabbitmq" else f"{REDIS}/{number}",
            "result_backend": f"{REDIS}/{number}",
            "task_acks_late": self.random.random() < 0.3,
            "task_routes": {"shop.report": {"queue": "reports"}},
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

    def run(self, name, words, ready, count=1):
        log = self.folder / f"{name}.log"
        with log.open("w") as output:
            streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
            self.started.append(subprocess.Popen(words, cwd=self.folder, start_new_session=True, **streams))
        assert self.until(lambda: log.read_text().count(ready) >= count, START), log.read_text()

    def start(self):
        self.folder.mkdir(parents=True)
        shutil.copy(HERE / "shop.py", self.folder)
        (self.folder / ".venv").symlink_to(sys.prefix)
        (self.folder / "settings.json").write_text(json.dumps(self.settings))
        options = f"-P {self.pool} -c {self.situation.processes} -l info --without-mingle --without-gossip"
        lines = [
            f"worker{number}: celery -A shop worker -n w{number}@%h {queues} {options}\n"
            for number, queues in enumerate(self.situation.workers)
        ]
        (self.folder / "Procfile").write_text("".join(lines))
        self.run("dev", ["rabbitry", "dev", "--yes"], " ready.", len(lines))

    def start_stranger(self):
        words = ["-b", self.settings["broker_url"], "worker", "-P", "solo", "-n", "old@%h", "-l", "info"]
        self.run("stranger", [sys.executable, "-m", "celery", *words, "--without-mingle"], " ready.")

    def save_code(self):
        with (self.folder / "shop.py").open("a") as code:
            code.write("VERSION = 2\n")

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
            self.app.send_task(**sent, ignore_result=True)

    def status(self):
        """The first line and the findings of `status`, with low thresholds in the project's model."""
        (path,) = Path.home().glob(f".local/share/rabbitry/found/{self.folder.name}-*/**/stack.json")
        model = json.loads(path.read_text())
        model["alerts"] |= THRESHOLDS
        model["apps"][0]["longest_task"] = LONGEST_TASK
        if self.has_api:
            model["endpoints"]["management"] = {**model["endpoints"]["amqp"], "port": API}
        path.write_text(json.dumps(model))
        done = subprocess.run(
            ["rabbitry", "status"], cwd=self.folder, capture_output=True, text=True, check=False
        )
        assert "finding" in done.stdout or "nothing wrong" in done.stdout, done
        return done.returncode, done.stdout.partition("\n")[0], " ".join(done.stderr.split())

    def effects(self):
        path = self.folder / "effects"
        lines = path.read_text().splitlines() if path.exists() else []
        return {int(number): float(moment) for number, moment in map(str.split, lines)}

    def flows(self, look):
        """Whether each queue with due tasks has had an effect since the look, and has left none behind."""
        effects = self.effects()
        for queue in {queue for queue, _ in self.sent}:
            own = [number for number, (name, due) in enumerate(self.sent) if name == queue and due < look]
            open_ = [number for number in own if number not in effects]
            later = [number for number in own if open_ and number > open_[0] and number in effects]
            if open_ and (len(later) >= OVERTAKEN or not any(effects.get(one, 0) > look for one in own)):
                return False
        return True

    def stop(self):
        for process in self.started:
            for pid in (*self.below(process.pid), process.pid):
                with suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            process.wait()
        self.app.close()


def try_one(seed, number, name, broker):
    project = Project(seed, number, name, broker)
    row = {"situation": name, "broker": broker + " with API" * project.has_api, "pool": project.pool}
    try:
        project.start()
        project.situation.happen(project)
        project.pause(project.situation.before_look)
        look = time.time()
        code, first_line, findings = project.status()
        flows = project.until(lambda: project.flows(look), PATIENCE)
        row |= {"flows": flows, "found": code == 1, "first_line": first_line, "findings": findings}
    except Exception as error:
        row["error"] = repr(error)
    finally:
        project.stop()
    print(json.dumps(row), flush=True)


def main(seed, *names):
    """Try each situation once. The seed chooses order, pools and settings; the next swaps the brokers."""
    drawn = list(enumerate(names or SITUATIONS))
    random.Random(seed).shuffle(drawn)
    with ThreadPoolExecutor(AT_ONCE) as pool:
        for number, name in drawn:
            broker = ("redis", "rabbitmq")[(list(SITUATIONS).index(name) + int(seed)) % 2]
            pool.submit(try_one, seed, number, name, broker)


if __name__ == "__main__":
    main(*sys.argv[1:])
