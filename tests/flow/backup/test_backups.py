"""A host backs itself up each day, and `restore` gives the stack what such a backup holds."""

from __future__ import annotations

import json

import pytest
import yaml

from tests.support.checkout import CLONE, Checkout
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

VARIABLES, KEY, AWAY = f"{CLONE}/inventory/group_vars/local.yml", "/root/backup.key", "/srv/away"
TOKEN = "s3cr3t"
BACKUP = {"at": "03:15", "key": KEY, "command": f'mkdir -p {AWAY} && cp -r "$1" {AWAY}/ # {TOKEN}'}
REDIS = "REDISCLI_AUTH=$(cat /root/rabbitry/.state/local/secrets/redis) redis-cli"


def test_restore_takes_a_backup_that_the_host_made(running: Checkout) -> None:
    host = running.host
    host.write(KEY, "open sesame\n")
    host.run(f"{REDIS} set precious yes")
    host.write(VARIABLES, yaml.safe_dump({"stack_backup": BACKUP}))
    running.inv("up", seconds=180)
    # The first one is made at once, since the last time of the day was missed.
    wait_until(lambda: host.exists("/var/backups/rabbitry/.taken"), 60, "a backup has left")
    place = host.run(f"ls -d {AWAY}/*").out.strip()
    assert host.run(f"head -c 21 {place}/redis.jsonl").out == "age-encryption.org/v1"
    listed = running.inv("backup", "--list").out.splitlines()[1].split()
    assert listed[-3:] == ["yes", "yes", f"localhost:/var/backups/rabbitry/{place.rpartition('/')[2]}"]
    host.run(f"{REDIS} del precious")
    running.inv("restore", "--key", KEY, "--yes")
    assert host.run(f"{REDIS} get precious").out.strip() == "yes"
    services = json.loads(running.inv("status", "--json").out)["services"]
    assert [one["state"] for one in services if one["name"] == "stack-backup"] == ["running"]


def test_a_restore_is_followed_by_a_backup_and_up_has_nothing_to_do(running: Checkout) -> None:
    wait_until(lambda: "after restore" in running.inv("backup", "--list").out, 90, "there is another", 5)
    running.inv("up", "--full", seconds=180)
    assert running.changed() == 0
    assert running.host.run(f"grep -rl {TOKEN} {CLONE}/.state/local/log", check=False).out == ""


def test_doctor_names_a_damaged_backup(running: Checkout) -> None:
    def slugs() -> list[str]:
        found = json.loads(running.inv("doctor", "--json", check=False).out)["findings"]
        return [one["slug"] for one in found if one["slug"].startswith("backup/")]

    assert slugs() == []
    running.host.run("echo >>$(ls /var/backups/rabbitry/*/redis.jsonl | tail -n 1)")
    assert slugs() == ["backup/unreadable"]


def test_without_the_variable_the_service_goes_and_backups_stay(running: Checkout) -> None:
    running.host.run(["rm", VARIABLES])
    running.inv("up", seconds=180)
    assert not HostService(running.host, "stack-backup").is_running()
    assert running.host.run("ls /etc/rabbitry/backup.*", check=False).rc != 0
    assert running.host.run("ls /var/backups/rabbitry").out
