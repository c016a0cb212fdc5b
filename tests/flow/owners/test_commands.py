"""In a project's folder a command is for that project, a dry run writes nothing, and 0 means all of it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

import pytest

from tests.flow.owners.machine import STATE, Machine

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

BACKUP = "/srv/kept"
BROKER = "rabbitmqctl -q list_vhosts --no-table-headers; rabbitmqctl -q list_users --no-table-headers"


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    with Machine.fresh(tmp_path_factory.mktemp("tool")) as made:
        made.init("shop")
        made.run("shop", "up")
        made.init("blog", "stack_vhost: posts\nstack_user: author\n")
        yield made


@pytest.mark.parametrize(("name", "words"), [("blog", "up --check"), ("shop", "destroy --all")])
def test_a_dry_run_writes_nothing_and_says_would(machine: Machine, name: str, words: str) -> None:
    before = machine.stored()
    said = machine.run(name, words, check=False).text
    assert machine.stored() == before
    assert "would change" in said and not re.search(r"\d changed", said)
    assert "blog" not in machine.run("shop", "status").text


def test_commands_that_read_are_for_the_project_of_their_folder(machine: Machine) -> None:
    machine.run("blog", "up")
    for name in ("shop", "blog"):
        machine.run(name, f"call notes.put owner {name}")
    machine.run("blog", "call notes.put a/b c", check=False)
    for words in ("status --json", "tasks --failed", "logs --lines 500", "secrets", "smoke"):
        assert not re.search("blog|posts|author", machine.run("shop", words).text), words
    for words in ("status --json", "tasks --failed", "logs --lines 500", "secrets"):
        assert re.search("blog|author", machine.run("shop", f"{words} --all").text), words


def test_a_project_whose_record_is_lost_keeps_its_redis_user(machine: Machine) -> None:
    record = f"{STATE}/projects/blog.json"
    machine.host.run(["mv", record, "/root/record"])
    assert "the services of `blog` stay as they are" in machine.run("shop", "up --full").text
    machine.host.run(["mv", "/root/record", record])
    assert "user rabbitry-blog " in machine.host.read("/etc/redis/access.conf")
    machine.run("blog", "up")


def test_a_plan_of_the_topology_writes_nothing(machine: Machine) -> None:
    before = machine.stored()
    assert "holds what is declared" in machine.run("shop", "topology --plan").text
    assert machine.stored() == before


def test_down_stops_one_project_and_reset_is_refused(machine: Machine) -> None:
    assert "hint: rabbitry reset --all" in machine.run("blog", "reset --yes", check=False).text
    machine.run("blog", "down")
    for words in ("status", "doctor"):
        machine.run("shop", words)
        assert "`blog` is stopped; hint: rabbitry up" in machine.run("blog", words, check=False).out
        assert "stack-worker-blog" in machine.run("shop", f"{words} --all", check=False).text
    machine.run("blog", "up")


def test_a_backup_that_lacks_a_part_fails_and_says_what_it_has(machine: Machine) -> None:
    closed = "/var/lib/rabbitry/data-blog/closed"
    machine.host.write(closed, "root's", "0600")
    done = machine.run("shop", "backup", check=False)
    machine.host.run(["rm", closed])
    assert done.rc == 1 and closed in done.text and "the data directory of `shop`" in done.out
    assert "incomplete" in machine.run("shop", "backup --list").out


def test_a_backup_beside_another_run_is_whole_or_fails(machine: Machine) -> None:
    command = f"flock {STATE}/lock rabbitry backup"
    done = machine.host.run(command, cwd="/root/shop", seconds=300, check=False)
    # One such line is always there, for the SQL database.
    assert (done.rc == 0) == (done.text.count("not in the backup") == 1), done.text


def test_deleted_data_includes_the_virtual_host_the_user_and_the_password(machine: Machine) -> None:
    machine.run("shop", f"backup --to {BACKUP}")
    machine.run("blog", "destroy --yes")
    machine.run("shop", "destroy --app blog --delete-data --yes")
    assert not re.search("posts|author", machine.host.run(BROKER).out + "".join(machine.stored()))


def test_restore_gives_no_project_what_another_had(machine: Machine) -> None:
    machine.init("wiki")
    machine.run("wiki", "up")
    machine.run("wiki", "call notes.put owner wiki")
    machine.run("shop", "call notes.put owner later")
    before = machine.holdings()
    assert "left out: all of `blog`" in machine.run("wiki", f"restore {BACKUP} --yes").text
    assert machine.holdings() == before
    assert "1 key of Redis of `shop`" in machine.run("wiki", f"restore {BACKUP} --yes --all").text
    assert {name: one.keys for name, one in machine.holdings().items()} == {
        "shop": {"owner": "shop"},
        "blog": {},
        "wiki": {"owner": "wiki"},
    }
    assert not re.search("posts|author", machine.host.run(BROKER).out)
    assert not machine.host.exists(f"{STATE}/secrets/user/author")


def test_the_last_project_takes_neither_the_servers_nor_kept_data_along(machine: Machine) -> None:
    machine.run("wiki", "destroy --yes")
    kept = machine.holdings()["wiki"]
    machine.run("wiki", "destroy --app shop --delete-data --yes")
    assert machine.holdings()["wiki"] == kept and kept.keys and kept.files
    assert not machine.host.run("systemctl list-units --plain --no-legend 'stack-*'").out
    machine.run("wiki", "up")
    assert json.loads(machine.run("wiki", "status --json --all").out)["healthy"]
    assert machine.holdings()["wiki"] == kept
