"""A developer's day at two terminals, with the installed `rabbitry`, a sudo password and a closed home."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

import pytest

from tests.support.hosts import Host
from tests.support.released.tool import VENV, Tool, wheel
from tests.support.terminal import Running, Shell, add_user
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

UP = 900
READY = r"worker +\| .* ready\."
TEST = """\
from {name}.tasks import add


def test_add():
    assert add.delay(2, 3).get(timeout=60) == 5
"""
TASKS = """\
from celery import shared_task


@shared_task
def add(x, y):
    return x + y
"""
SCHEDULE = '{{"every-hour": {{"task": "{name}.tasks.add", "schedule": 3600, "args": (1, 1)}}}}'
# It has a virtual environment of its own.
PLAIN = {
    "requirements.txt": "celery[redis]\npytest\n",
    "shop/__init__.py": "from .celery import app\n",
    "shop/celery.py": 'from celery import Celery\n\napp = Celery("shop", include=["shop.tasks"])\n'
    f"app.conf.beat_schedule = {SCHEDULE.format(name='shop')}\n",
    "shop/tasks.py": TASKS,
    "test_add.py": TEST.format(name="shop"),
}
DJANGO = {
    "requirements.txt": "celery[redis]\ndjango\ngunicorn\npytest\n",
    "Procfile": "web: gunicorn blog.wsgi\nworker: celery -A blog worker\nbeat: celery -A blog beat\n",
    "manage.py": "import os, sys\nfrom django.core.management import execute_from_command_line\n\n"
    'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "blog.settings")\nexecute_from_command_line(sys.argv)\n',
    "blog/__init__.py": "from .celery import app\n",
    "blog/celery.py": "import os\nfrom celery import Celery\n\n"
    'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "blog.settings")\napp = Celery("blog")\n'
    'app.config_from_object("django.conf:settings", namespace="CELERY")\napp.autodiscover_tasks()\n',
    "blog/settings.py": "import os\nfrom pathlib import Path\n\n"
    "BASE_DIR = Path(__file__).resolve().parents[1]\n"
    'SECRET_KEY = os.environ["SECRET_KEY"]\nALLOWED_HOSTS = ["*"]\nROOT_URLCONF = "blog.urls"\n'
    'INSTALLED_APPS = ["django.contrib.contenttypes", "django.contrib.auth", "blog"]\n'
    'DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": BASE_DIR / "db.sqlite3"}}\n'
    'CELERY_BROKER_URL = os.environ["AMQP_URL"]\n'
    f"CELERY_BEAT_SCHEDULE = {SCHEDULE.format(name='blog')}\n",
    "blog/urls.py": "from django.http import HttpResponse\nfrom django.urls import path\n\n"
    "from .tasks import add\n\n"
    'urlpatterns = [path("", lambda request: HttpResponse(f"answer {add(2, 3)}"))]\n',
    "blog/wsgi.py": "from django.core.wsgi import get_wsgi_application\n\n"
    "application = get_wsgi_application()\n",
    "blog/tasks.py": TASKS
    + "\n\n@shared_task\ndef users():\n    from django.contrib.auth.models import User\n\n"
    "    return User.objects.count()\n",
    "test_add.py": TEST.format(name="blog"),
}
NEW_QUEUE = """

@shared_task(queue="mails")
def greet(name):
    import inflection

    return inflection.titleize(name)
"""
PAGE = "import urllib.request as u; print(u.urlopen('http://127.0.0.1:8000/').read().decode())"


@dataclass
class Desk:
    """A project; `dev` runs in the first terminal, and the second one is for the rest."""

    host: Host
    name: str
    first: Shell
    second: Shell
    dev: Running | None = None

    def write(self, files: Mapping[str, str]) -> None:
        for name, text in files.items():
            line = 'mkdir -p "$(dirname "$0")" && cat >"$0"'
            self.host.run(["sh", "-c", line, f"/home/dev/{self.name}/{name}"], user="dev", stdin=text)

    def edit(self, old: str, new: str) -> None:
        self.second.type(f"sed -i 's/{old}/{new}/' {self.name}/tasks.py")

    def call(self, task: str = "add 2 3") -> str:
        return self.second.type(f"rabbitry call {self.name}.tasks.{task}").text.strip().splitlines()[-1]

    def start(self, options: str = "") -> None:
        self.dev = self.first.begin(f"rabbitry dev {options}".strip())
        self.dev.shows(READY, r"beat +\| .*beat: Starting", seconds=UP)

    def ended(self) -> int:
        code = self.dev.ends()
        print(f"--- first terminal\n$ {self.dev.text}\n---")
        return code

    def states(self) -> set[str]:
        """Those of the project's workers, beat and programs by `status`, which must find no fault."""
        text = self.second.type("rabbitry status").text
        return set(re.findall(rf"(?m)^\S+ +stack-(?:worker|beat|program)-{self.name}\S* +(\w+)", text))

    def release_runs(self) -> bool:
        # The broker's counts of consumers are some seconds old.
        return self.call() == "5" and wait_until(self.states, 60, "no fault", every=3) == {"running"}

    def processes(self) -> list[str]:
        listed = self.host.run("ps -u dev -o args= | grep -E 'celery|gunicorn|keeper'", check=False)
        return listed.out.splitlines()


@pytest.fixture(scope="module")
def host(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Host]:
    host = Host.start("trixie", "systemd", label="daily", extra=("lsof", "procps"))
    try:
        Tool.by_root(host, wheel(tmp_path_factory.mktemp("tool") / "wheel"))
        host.run(["ln", "-s", f"{VENV}/bin/rabbitry", f"{VENV}/bin/uv", "/usr/local/bin"])
        add_user(host, "dev", "sudo")
        host.run(["chmod", "700", "/home/dev"])
        yield host
    finally:
        host.remove()


@pytest.fixture(scope="class", params=[("shop", PLAIN), ("blog", DJANGO)], ids=["plain", "django"])
def desk(host: Host, request: pytest.FixtureRequest) -> Iterator[Desk]:
    name, files = request.param
    with Shell.of(host, "dev") as first, Shell.of(host, "dev") as second:
        desk = Desk(host, name, first, second)
        desk.write(files)
        second.type(f"cd ~/{name} && uv venv -q && uv pip install -q --system-certs -r requirements.txt")
        yield desk


class TestDay:
    def test_init_and_up_find_the_project(self, desk: Desk) -> None:
        desk.first.type(f"cd ~/{desk.name} && rabbitry init && rabbitry up", seconds=UP)

    def test_own_programs_use_the_stack_without_root(self, desk: Desk) -> None:
        screen = desk.first.type('sudo -k; eval "$(rabbitry env)"; .venv/bin/pytest -q')
        assert screen.asked == 0 and "1 passed" in screen.text

    def test_the_variables_do_not_disturb_rabbitry_itself(self, desk: Desk) -> None:
        assert "Warning" not in desk.first.type("rabbitry tasks").text

    def test_the_working_folder_runs_as_the_user_in_the_users_environment(self, desk: Desk) -> None:
        desk.edit("x + y", "x * y")
        assert desk.call() == "5"
        desk.start()
        assert desk.call() == "6"
        assert any(
            f"{desk.name}/.venv/bin/python" in line and " worker " in line for line in desk.processes()
        )
        assert len(set(re.findall(rb"\x1b\[(3\d)m(?:worker|beat) ", desk.dev.heard))) == 2

    def test_a_save_restarts_it(self, desk: Desk) -> None:
        desk.edit("x \\* y", "x ** y")
        desk.dev.shows(r"tasks\.py changed: restarting", READY)
        assert desk.call() == "8"

    def test_the_program_and_the_database_are_those_of_the_folder(self, desk: Desk) -> None:
        if desk.name != "blog":
            pytest.skip("only the Django project has them")
        assert desk.call("users") == "0"
        wait_until(lambda: "answer 8" in desk.host.run(["python3", "-c", PAGE]).out, 60, "the page")

    def test_a_syntax_error_is_shown_and_waits_for_the_next_save(self, desk: Desk) -> None:
        desk.edit("x \\*\\* y", "x -")
        desk.dev.shows(r'tasks\.py", line 6', "SyntaxError", "waiting for the next save")
        desk.edit("x -", "x - y")
        desk.dev.shows(READY)
        assert desk.call() == "-1"

    def test_a_new_package_and_a_new_queue_are_taken_up(self, desk: Desk) -> None:
        desk.second.type("echo inflection >>requirements.txt")
        desk.dev.shows(r"installed into \S+/\.venv: inflection", READY)
        tasks = f"{desk.name}/tasks.py"
        desk.write({tasks: desk.host.read(f"/home/dev/{desk.name}/{tasks}") + NEW_QUEUE})
        desk.dev.shows("takes the new queue `mails`", READY)
        assert "Ada Lovelace" in desk.call("greet ada_lovelace")

    def test_the_schedule_is_listed(self, desk: Desk) -> None:
        assert "every-hour" in desk.second.type("rabbitry schedule").text

    def test_the_stacks_services_rest_and_that_is_no_fault(self, desk: Desk) -> None:
        assert desk.states() == {"resting"}
        desk.second.type("rabbitry doctor")
        refused = desk.second.type("rabbitry deploy", check=False)
        assert refused.rc == 1 and "cannot run while `dev`" in refused.text

    def test_after_ctrl_c_the_release_runs_again(self, desk: Desk) -> None:
        desk.dev.press("\x03")
        assert desk.ended() == 0 and desk.processes() == [] and desk.release_runs()

    def test_a_breakpoint_gets_the_terminal(self, desk: Desk) -> None:
        desk.edit("    return x - y", "    breakpoint()\\n    return x - y")
        desk.start("--debug")
        calling = desk.second.begin(f"rabbitry call {desk.name}.tasks.add 2 3")
        desk.dev.shows(r"\(Pdb\) ")
        for typed, answer in (
            ("p x * 1000 + y", r"2003\n\(Pdb\) "),
            ("x = 10", r"\(Pdb\) "),
            ("c", "succeeded"),
        ):
            desk.dev.press(f"{typed}\n")
            desk.dev.shows(answer)
        assert calling.ends() == 0 and "\n7\n" in calling.text
        print(f"$ {calling.text}")

    def test_after_kill_9_nothing_of_it_is_left_and_the_release_runs_again(self, desk: Desk) -> None:
        mark = f"/run/rabbitry/resting-{desk.name}.json"
        desk.second.type(f"kill -9 {json.loads(desk.host.read(mark))['pid']}")
        assert desk.ended() == 137
        wait_until(lambda: not desk.host.exists(mark), 180, "the services are back")
        assert desk.processes() == [] and desk.release_runs()
