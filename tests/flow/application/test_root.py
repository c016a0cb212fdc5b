"""Root runs nothing that the application's account can write, in any command or service."""

from __future__ import annotations

import shlex

import pytest
import yaml

from rabbitry import tasks
from rabbitry.cli.command import Command
from tests.support.checkout import CLONE, Checkout
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SITE, NOTES, SECONDS = "/srv/gallery", "/srv/started", 400
DECISIONS = {
    "stack_app_source": f"existing:{SITE}",
    "stack_app_module": "gallery",
    "stack_app_venv": f"{SITE}/venv",
    "stack_app_run_as": "gallery",
    "stack_backup": {"at": "03:15"},
    "stack_watch": True,
}
CODE = """\
import note
from celery import Celery

app = Celery("gallery")
app.conf.beat_schedule = {"tick": {"task": "gallery.tick", "schedule": 2}}
app.conf.beat_sync_every = 1

@app.task
def tick():
    return 1
"""
NOTE = f'import os, sys; open("{NOTES}", "a").write(f"{{os.geteuid()}} {{sys.orig_argv!r:.200}}\\n")\n'
# Notes its start whatever options Python gets, and then becomes the environment's Python.
WRAPPER = f"""#!/bin/bash -p
printf '%s %.200s\\n' "$EUID" "${{*//$'\\n'/ }}" >>{NOTES}
exec -a "$0" /usr/bin/python3 "$@"
"""
INSTALL = f"""
useradd --create-home gallery
.venv/bin/uv venv -q --python /usr/bin/python3 {SITE}/venv
.venv/bin/uv pip install -q --python {SITE}/venv 'celery[redis]' flower
cp {SITE}/note.py "$(echo {SITE}/venv/lib/python3*/site-packages)/note.pth"
mv {SITE}/wrapper {SITE}/venv/bin/python
chown -R gallery: {SITE}
"""
# In this order. Those with `!` may refuse or find something.
LINES = (
    *(
        "up --check",
        "up --full",
        "up",
        "smoke",
        "status",
        "status --html /srv/page.html",
        "doctor",
        "describe",
    ),
    *("call", "call gallery.tick", "schedule", "schedule --run tick", "run -- python -V", "tasks", "logs"),
    *("dead-letters", "topology", "nodes", "! certificates", "secrets", "env", "watch", "! explain unknown"),
    *("backup", "! deploy", "! rollback", "! reboot --yes", "! rebuild --yes", "fix permissions --yes"),
    *("! fix --all --yes", "restart", "reset --yes", "maintenance localhost --yes"),
    *("maintenance localhost --end", "down", "! doctor", "up"),
)
# These reach no host, or run the application as the user who types them.
ELSEWHERE = {"init", "new", "dev", "images", "test", "lint", "bench", "molecule", "render"}


@pytest.fixture(scope="module")
def checkout():
    with Checkout.fresh("root") as found:
        host = found.host
        host.write(NOTES, "", "0622")
        host.write(f"{SITE}/gallery.py", CODE)
        host.write(f"{SITE}/note.py", NOTE)
        host.write(f"{SITE}/wrapper", WRAPPER, "0755")
        host.run(["sh", "-ec", INSTALL], cwd=CLONE, env={"UV_SYSTEM_CERTS": "1"}, seconds=SECONDS)
        yield found


def run(checkout, line):
    return checkout.inv(
        *shlex.split(line.removeprefix("! ")), seconds=SECONDS, check=not line.startswith("!")
    )


def decide(checkout, **changes):
    checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(DECISIONS | changes))


def started(checkout):
    """What has started since the last look: (as root, as others)."""
    lines = checkout.host.run(f"cat {NOTES} && : >{NOTES}").out.splitlines()
    return [line for line in lines if line.startswith("0 ")], [
        one for one in lines if not one.startswith("0 ")
    ]


def test_every_command_is_watched():
    names = {one.name.replace("_", "-") for one in vars(tasks).values() if isinstance(one, Command)}
    assert names - ELSEWHERE == {line.removeprefix("! ").split()[0] for line in LINES} | {
        "restore",
        "destroy",
    }


def test_a_python_of_the_account_is_refused_for_building(checkout):
    decide(checkout, stack_app_venv="", stack_app_python=f"{SITE}/venv/bin/python")
    assert f"account can change `{SITE}/venv/bin/python`" in run(checkout, "! up").text
    assert started(checkout)[0] == []


def test_up_and_the_daily_backup(checkout):
    decide(checkout)
    run(checkout, "up")
    host = checkout.host
    wait_until(lambda: host.run("ls /var/lib/rabbitry/beat").out, 60, "beat has a schedule file")
    host.run("systemctl stop stack-backup && rm -rf /var/backups/rabbitry/2* && systemctl start stack-backup")
    wait_until(
        lambda: host.run("grep -s tick /var/backups/rabbitry/2*/schedule.json", check=False).out,
        120,
        "a backup",
    )
    as_root, others = started(checkout)
    assert as_root == [] and any("rabbitry_schedule.py read" in line for line in others)


def test_the_commands(checkout):
    found = {}
    for line in LINES:
        run(checkout, line)
        found[line] = started(checkout)[0]
    assert {line: as_root for line, as_root in found.items() if as_root} == {}


def test_a_restore_of_beats_times(checkout):
    run(checkout, "backup --to /srv/backup")
    checkout.host.run("systemctl stop stack-beat && rm /var/lib/rabbitry/beat/schedule*")
    run(checkout, "restore /srv/backup --yes")
    as_root, others = started(checkout)
    assert as_root == [] and any("rabbitry_schedule.py leave" in line for line in others)


def test_a_backup_when_beats_folder_is_roots_and_then_destroy(checkout):
    checkout.host.run("chown root: /var/lib/rabbitry/beat")
    run(checkout, "! backup")
    run(checkout, "destroy --yes --delete-data")
    assert started(checkout)[0] == []
