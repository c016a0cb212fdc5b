"""A second environment with the same host gets nothing of its stack, and `destroy` keeps the data."""

from __future__ import annotations

import json
import re

import pytest

from tests.support.checkout import CLONE, ENVIRONMENT, Checkout
from tests.support.repository import ROOT
from tests.unit.shared.playbooks.unguarded import UNGUARDED

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

UP = 300
REFUSAL = "host localhost has the stack of the environment `local`, not of `staging`"
STAGING, DATABASE = f"{CLONE}/.state/staging", "/var/lib/rabbitry/data/db.sqlite3"
PARTS = ("broker", "backend", "workers", "scheduler", "dashboard", "shells", "watch", "backups")
LEFT_OUT = {*PARTS, *(path.stem for path in UNGUARDED)}
PLAYBOOKS = sorted({path.stem for path in (ROOT / "playbooks").glob("*.yml")} - LEFT_OUT)
WITH_PLAYBOOKS = ("up", "up --check", "describe", "down", "destroy --yes", "topology", "secrets --fetch")
WITH_THE_MODEL = (
    *("restart", "run -- true", "status", "logs", "tasks", "dead-letters", "backup", "restore --yes"),
    *("deploy", "rollback", "reset --yes", "rebuild --yes", "nodes", "fix permissions --yes", "secrets app"),
)


def processes(checkout: Checkout) -> str:
    return checkout.host.run("systemctl show -p MainPID 'stack-*' rabbitmq-server redis-server | sort").out


def test_no_command_and_no_playbook_reaches_the_stack_or_its_passwords(running: Checkout) -> None:
    running.write_inventory("staging", {})
    before = processes(running)
    for verb in WITH_PLAYBOOKS:
        refused = running.inv(*verb.split(), "--env", "staging", check=False)
        assert refused.rc == 1 and REFUSAL in refused.err, refused
    for name in PLAYBOOKS:
        command = [".venv/bin/ansible-playbook", "-i", "inventory/staging.yml", f"playbooks/{name}.yml"]
        refused = running.host.run(command, cwd=CLONE, env=ENVIRONMENT, check=False)
        assert refused.rc == 2 and REFUSAL in " ".join(refused.out.split()), refused
    assert not running.host.exists(f"{STAGING}/secrets")
    assert processes(running) == before


def test_nor_does_a_command_with_an_old_model_and_the_same_passwords(running: Checkout) -> None:
    running.host.run(f"rm -r {STAGING} && cp -a {CLONE}/.state/local {STAGING}")
    model = json.loads(running.host.read(f"{STAGING}/stack.json"))
    running.host.write(f"{STAGING}/stack.json", json.dumps({**model, "env": "staging"}))
    before = processes(running)
    for verb, *words in map(str.split, WITH_THE_MODEL):
        refused = running.inv(verb, "--env", "staging", *words, check=False)
        assert refused.rc == 1 and REFUSAL in refused.err, refused
    assert processes(running) == before


def test_a_new_clone_is_told_what_goes_and_keeps_the_data(running: Checkout) -> None:
    running.host.write(DATABASE, "orders")
    running.host.run(f"rm -r {CLONE}/.state")
    asked = running.inv("destroy", check=False)
    assert asked.out.startswith("This removes the stack of the environment `local` on localhost.")
    labels = [line[:14].strip() for line in asked.out.splitlines()[1:]]
    assert labels == ["messages", "keys", "files", "also goes", *["stays"] * 6, "whole list"]
    assert asked.out.count("gazette-share") == 2, "the data directory and its parent stay for the share"
    assert "unknown" not in asked.out
    said = running.inv("destroy", "--yes", seconds=UP).out
    (kept,) = re.findall(r"are in (/var/backups/rabbitry-data/local-\S+)", said)
    assert running.host.read(f"{kept}/db.sqlite3") == "orders"
    assert "definitions-" in said and not running.host.exists("/var/lib/rabbitry")


def test_the_host_is_free_for_the_other_one_and_an_older_redis_package_keeps_no_data(
    running: Checkout,
) -> None:
    running.host.expect("files: ~ /(etc|var/lib)/redis:")  # the package gives these to its account
    running.host.run("apt-get install -y -qq redis-server && systemctl stop redis-server", seconds=UP)
    running.host.run("rm -f /var/lib/redis/dump.rdb")
    running.inv("up", "--env", "staging", seconds=UP)
    running.inv("destroy", "--env", "staging", "--yes", seconds=UP)
    running.inv("up", "--check", seconds=UP)
