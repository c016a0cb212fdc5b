"""Projects as the applications of a stack that `up` has set up."""

import json
import shutil
import subprocess
import time
from contextlib import suppress
from pathlib import Path

from project import LONGEST_TASK, WAIT, Project
from redis import Redis

CLONE, SOURCES = Path("/root/rabbitry"), Path("/srv/sources")
# `status` for one application, as in the folder of one of a stack's projects.
STATUS = """\
import runpy, sys
sys.path.append(".ansible/collections")
from rabbitry.projects import scope
name, sys.argv[1] = sys.argv[1], "status"
scope.other_apps = lambda _, stack: tuple(app for app in stack.apps if app.name != name)
runpy.run_path("tasks.py", run_name="__main__")
"""


def run(*words, check=True):
    done = subprocess.run(
        words, cwd=CLONE, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert not (check and done.returncode), done.stdout + done.stderr
    return done


def up(projects, *, has_watcher, wait=WAIT, longest_task=LONGEST_TASK):
    """Make these projects the stack's applications."""
    decisions = {
        "stack_broker": projects[0].broker,
        "stack_watch": has_watcher,
        "stack_flower_enabled": False,
        "stack_apps": [{**project.entry(), "db": db} for db, project in enumerate(projects)],
    }
    (CLONE / "inventory/group_vars/local.yml").write_text(json.dumps(decisions))
    run("./inv", "up")
    # The variables refuse so short a wait, and make the longest task a time limit, which ends what hangs.
    (path,) = CLONE.glob(".state/local/**/stack.json")
    model = json.loads(path.read_text())
    model["alerts"]["wait_seconds"] = wait
    for app in model["apps"]:
        app["longest_task"] = longest_task
    path.write_text(json.dumps(model))


class Deployed(Project):
    """One of the stack's applications; the next situation with its number takes it over."""

    def entry(self):
        name, situation, self.has_api = self.folder.name, self.situation, False
        del self.settings["broker_url"], self.settings["result_backend"]
        for folder in (self.folder, SOURCES / name):
            shutil.rmtree(folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        self.folder.chmod(0o1777)  # as /var/tmp: the application's account may not exist yet
        self.write_code(SOURCES / name)
        (SOURCES / name / "requirements.txt").write_text("celery[redis]\ngunicorn\ndjango-celery-beat\n")
        workers = [
            {
                "name": f"w{number}",
                "queues": option.split()[1].split(","),
                "pool": self.pool,
                "concurrency": situation.processes,
            }
            for number, option in enumerate(situation.workers)
        ]
        web = {"name": "web", "command": "gunicorn shop:page", "port": self.port}
        return {
            "name": name,
            "source": str(SOURCES / name),
            "module": "shop",
            "queues": sorted({queue for worker in workers for queue in worker["queues"]}),
            "workers": workers,
            "beat": "beat_schedule" in self.settings,
            "programs": [web] if situation.has_page else [],
        }

    def start(self):
        script = f". /etc/rabbitry/celery-{self.folder.name}.env; echo $CELERY_BROKER_URL"
        broker, self.records = run(
            "sh", "-c", script + " ${RABBITRY_RESULT_BACKEND:-$CELERY_RESULT_BACKEND}"
        ).stdout.split()
        self.app.conf.update(broker_url=broker, result_backend=None)
        if self.random.random() < 0.5:
            # As a sender with the stack's loader does.
            self.headers = lambda: {"rabbitry_sent": time.time()}

    def redis_as_admin(self):
        return Redis(password=(CLONE / ".state/local/secrets/redis").read_text().strip())

    def save_code(self):
        run("systemctl", "restart", f"stack-worker*{self.folder.name}*")

    def restart_beat(self):
        run("systemctl", "restart", f"stack-beat*{self.folder.name}*")

    def status(self, wait=WAIT):
        return run(".venv/bin/python", "-c", STATUS, self.folder.name, check=False) if wait == WAIT else None

    def stop(self):
        super().stop()
        units = f"stack-*{self.folder.name}*"
        for words in (["stop", "--no-block"], ["kill", "-s", "KILL"], ["stop"]):
            run("systemctl", *words, units, check=False)
        Redis.from_url(self.records).flushdb()
        if self.broker == "redis":
            Redis.from_url(self.app.conf.broker_url).flushdb()
            return
        with self.app.connection() as connection:
            for queue in {"celery", "tasks.dead", *(queue for queue, _ in self.sent)}:
                with suppress(*connection.channel_errors):
                    connection.channel().queue_purge(queue)


class Developed(Deployed):
    """One of the stack's applications, whose services rest while `dev` runs it."""

    save_code = restart_beat = Project.save_code

    def start(self):
        super().start()
        self.code.with_name(".venv").symlink_to(f"/opt/rabbitry/apps/{self.folder.name}/venv")
        self.run("dev", ["./inv", "dev", self.folder.name], " ready.", len(self.situation.workers), CLONE)

    def stop(self):
        # As `down` does. The end of `dev` would start the services, and they would rest until they are ready.
        units = Path("/etc/systemd/system").glob(f"stack-*{self.folder.name}*.service")
        run("systemctl", "disable", *(unit.name for unit in units))
        super().stop()
