"""The screens of a healthy project with 40 queues, 300 tasks and 30 periodic entries can be read."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Iterator

import pytest

from tests.flow.team.laptop import Laptop, with_rabbitry
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

TASKS = """\
from celery import Celery

app = Celery("tasks")
NAMES = [f"documents.indexing.tasks.rebuild_search_index_{number}" for number in range(300)]
app.conf.task_routes = {name: {"queue": f"documents_slow_{at % 40}"} for at, name in enumerate(NAMES)}
app.conf.beat_schedule = {
    f"rebuild the search index, part {at}": {"task": NAMES[at], "schedule": 20} for at in range(30)
}


def work():
    return None


for name in NAMES:
    app.task(name=name)(work)
"""
# What follows a command so that it has a terminal, and so that it has none.
ENDINGS = pytest.mark.parametrize("ending", ["", " </dev/null 2>&1 | cat"], ids=["terminal", "pipe"])


@pytest.fixture(scope="module")
def laptop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Laptop]:
    with with_rabbitry("large", tmp_path_factory.mktemp("tool"), "sudo") as laptop:
        laptop.enter("documents", {"tasks.py": TASKS, "requirements.txt": "celery[redis]\n"})
        laptop.type("set -o pipefail && stty cols 120")
        laptop.type("uv venv -q && uv pip install -q -r requirements.txt")
        fits(laptop.type("rabbitry up --servers-only --yes --default-logins"))
        yield laptop


def fits(screen: str, most: int = 40) -> str:
    lines = screen.splitlines()
    assert sum(math.ceil(len(line) / 120) or 1 for line in lines) <= most, screen
    assert "…" not in screen
    return screen


@ENDINGS
def test_dev(laptop: Laptop, ending: str) -> None:
    # The application's own log goes on for ever.
    fits(re.sub(r"(?m)^\w+ +\| \[\d{4}-.*\n?", "", laptop.start(ending)))
    fits(laptop.type(f"rabbitry status{ending}"))
    running, laptop.dev = laptop.dev, None
    running.press("\x03")
    running.ends()


@ENDINGS
def test_init(laptop: Laptop, ending: str) -> None:
    laptop.type("rm -f .rabbitry/settings.yml")
    fits(laptop.type(f"rabbitry init{ending}"))


@ENDINGS
def test_up_names_the_changed_settings_once(laptop: Laptop, ending: str) -> None:
    assert ("What the stack changes" in fits(laptop.type(f"rabbitry up --full{ending}"))) == (not ending)


@ENDINGS
def test_schedule_has_every_entry_and_status_a_few(laptop: Laptop, ending: str) -> None:
    def schedule() -> str:
        return laptop.type(f"rabbitry schedule{ending}", check=False)

    wait_until(lambda: schedule().count("success") == 30, 300, "a run of each entry")
    # Without a result backend Celery adds an entry of its own, `celery.backend_cleanup`.
    assert fits(schedule(), 64).count("documents.indexing.tasks.rebuild_search_index_") == 30
    status = fits(laptop.type(f"rabbitry status{ending}"))
    assert "more: rabbitry schedule" in status and not re.search("pidbox|celeryev", status)


def test_json_has_everything(laptop: Laptop) -> None:
    def document(command: str) -> dict:
        laptop.type(f"rabbitry {command} --json >~/answer.json")
        return json.loads(laptop.host.run("cat /home/dev/answer.json").out)

    status = document("status")
    assert sum(queue["name"].startswith("documents_") for queue in status["broker"]["queues"]) == 40
    assert len(status["tasks"]) == 30 and len(document("schedule")["entries"]) == 31


@ENDINGS
def test_deploy(laptop: Laptop, ending: str) -> None:
    laptop.type("echo '# one line' >>tasks.py")
    fits(laptop.type(f"rabbitry deploy{ending}"))
