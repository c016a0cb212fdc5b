"""The processes of `dev` have the command lines and variables of the stack's services."""

from __future__ import annotations

import json
from pathlib import Path

from rabbitry.dev.commands import Command, Workplace
from rabbitry.env.description import Service
from tests.support.repository import ROOT
from tests.unit.shared.stack import worker_services
from tests.unit.shared.stack.app_description import HOME, described
from tests.unit.shared.stack.stack_document import stack

WORKER = {"name": "default", "queues": ["celery", "mails"], "pool": "gevent", "also": ["news"]}
WEB = {"name": "web", "command": "gunicorn shop.wsgi", "socket": True}
DEFINED = worker_services.services(WORKER, programs=[WEB], home=HOME)


def commands(run: Path, **shell: str) -> dict[str, Command]:
    services = [
        Service(one["name"], one["command"], one.get("environment", {}), one["runtime_dirs"])
        for one in DEFINED
    ]
    place = Workplace(
        stack=stack(),
        description=described(Path("/state"), services=services),
        folder=Path("/home/ann/shop"),
        venv=Path("/home/ann/shop/.venv"),
        added=[Path("/state/added")],
        run=run,
        debugger=None,
        queues=["celery", "mails"],
    )
    return {one.name: one for one in place.commands(shell)}


def test_a_worker_keeps_its_options_and_its_loader(tmp_path: Path) -> None:
    worker = commands(tmp_path)["worker-default"]
    assert worker.argv[0] == "/home/ann/shop/.venv/bin/python"
    assert [word for word in worker.argv[2:] if word not in ("--quiet", "--without-mingle")] == DEFINED[0][
        "command"
    ][1:]
    assert (worker.variables["CELERY_LOADER"], worker.variables["RABBITRY_ALSO"]) == (
        "rabbitry_loader:Loader",
        "news",
    )
    assert json.loads(worker.variables["RABBITRY_KNOWN_QUEUES"]) == ["celery", "mails"]
    assert worker.variables["PYTHONPATH"].startswith(
        "/state/lib:/home/ann/shop:/home/ann/shop/src:/state/added:"
    )


def test_no_process_uses_a_path_of_the_stack(tmp_path: Path) -> None:
    found = commands(tmp_path)
    assert f"--bind=unix:{tmp_path}/stack-program-web/socket" in found["program-web"].argv
    texts = [text for one in found.values() for text in (*one.argv, *one.variables.values())]
    # The checkout itself may be anywhere.
    texts = [text.replace(str(ROOT), "") for text in texts]
    assert [text for text in texts if HOME in text or "/run/rabbitry" in text or "/var/lib/" in text] == []


def test_the_shell_gives_its_variables_except_those_that_override_celerys_settings(tmp_path: Path) -> None:
    given = commands(tmp_path, HOME="/home/ann", TOKEN="t", CELERY_BROKER_WRITE_URL="amqp://far")[
        "worker-default"
    ]
    assert (given.variables["HOME"], given.variables["TOKEN"]) == ("/home/ann", "t")
    assert "CELERY_BROKER_WRITE_URL" not in given.variables
