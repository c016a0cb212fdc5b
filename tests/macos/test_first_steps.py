"""A newcomer's terminal on a Mac: Invoke from pip, the sample, then a tutorial's own tasks.py."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.macos.mac import HOME, Mac
from tests.support.terminal import Shell

TASKS = """\
from celery import Celery

app = Celery("tasks", broker="amqp://guest:guest@127.0.0.1:5672", backend="redis://127.0.0.1:6379/0")


@app.task
def add(x, y):
    return x + y
"""
CALL = (
    'invoke run --env mine -- python -c "import celery; from tasks import add;'
    " print('Celery', celery.__version__, 'says', add.delay(2, 3).get(timeout=60))\""
)
# test_readme_lines.py has the default Celery.
CELERY = "5.6"
UP = 600


@pytest.fixture
def mac() -> Iterator[Mac]:
    with Mac.fresh() as started:
        yield started


@pytest.mark.hosts
@pytest.mark.long
def test_from_pip_install_invoke_to_destroy(mac: Mac) -> None:
    mac.host.write(f"{HOME}/mine/tasks.py", TASKS)
    mac.host.write(f"{HOME}/mine/requirements.txt", f"celery[redis]=={CELERY}.*\n")
    mac.host.run(["chown", "-R", "dev:dev", f"{HOME}/mine"])
    with Shell.of(mac.host, "dev") as shell:
        shell.type(f"export PATH={mac.environment['PATH']}")
        shell.type("python3 -m venv ~/tools && . ~/tools/bin/activate && pip install -q invoke", seconds=UP)
        shell.type("cd ~/rabbitry")
        shell.type(f"echo \"stack_celery_set: '{CELERY}'\" >inventory/group_vars/local.yml")
        shell.type("invoke up", seconds=UP)
        shell.type("invoke smoke", seconds=UP)
        assert f"\n{CELERY}." in shell.type("invoke run -- celery --version").text
        shell.type("invoke destroy", answers=["y"], seconds=UP)

        shell.type("invoke new app mine --source ~/mine")
        shell.type("invoke up --env mine", seconds=UP)
        said = shell.type(CALL).text
        assert f"Celery {CELERY}." in said and "says 5\n" in said

        shell.type("sed -i 's/x + y/x * y/' ~/mine/tasks.py")
        shell.type("invoke deploy --env mine", seconds=UP)
        assert "says 6\n" in shell.type(CALL).text
        shell.type("invoke destroy --env mine", answers=["y"], seconds=UP)
    assert mac.snapshot()["ports"] == [] and mac.run("launchctl list").out.splitlines()[1:] == []
    assert not mac.host.exists(f"{HOME}/.erlang.cookie")
