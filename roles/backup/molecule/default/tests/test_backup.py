"""A host has a backup as soon as the role has run, encrypted and for its owner's eyes; a failure is seen."""

from __future__ import annotations

import json
from collections.abc import Callable

from tests.support.remote import Remote
from tests.support.service import HostService
from tests.support.wait import wait_until

FOLDER = "/var/backups/rabbitry"


def manifest(machine: Remote) -> str:
    return machine.run(f"cat {FOLDER}/*/backup.json", check=False).out


def test_the_first_backup_comes_at_once(machine: Remote) -> None:
    found = json.loads(wait_until(lambda: manifest(machine), 60, "there is a backup"))
    assert found["encrypted"] and set(found["files"]) == {"definitions.json", "redis.jsonl", "schedule.json"}
    begins = machine.run(f"head -qc 21 {FOLDER}/*/*").out
    assert begins.count("age-encryption.org/v1") == 4
    assert machine.run(["ls", FOLDER], user="nobody", check=False).rc != 0


def test_a_failed_backup_is_a_failed_service(
    machine: Remote, service: Callable[[str], HostService], converge: Callable[..., int]
) -> None:
    converge(backup_redis_password="wrong")
    # Not earlier, or the process with the right password may make the missing backup.
    machine.run(f"rm -r {FOLDER}/*")
    wait_until(lambda: not service("stack-backup").is_running(), 60, "it has ended")
    assert not manifest(machine)
    converge()
    wait_until(lambda: manifest(machine), 60, "there is a backup")


def test_it_can_be_taken_away(
    machine: Remote, service: Callable[[str], HostService], converge: Callable[..., int]
) -> None:
    converge(backup_enabled=False)
    assert not service("stack-backup").is_running() and not service("stack-backup").is_enabled()
    assert machine.run(["ls", FOLDER]).out, "backups stay"
