"""Which differences between two snapshots of a test host are reported."""

from __future__ import annotations

import copy

import pytest

from tests.support.lived_in import comparison
from tests.support.lived_in.watch import DESTROY, UP
from tests.support.snapshot import Snapshot

FILE, FOLDER = "0o100644 0 0 aa", "0o40755 0 0"
BASHRC, NOTES = "/root/gazette-dotfiles/bashrc", "/opt/gazette/redis.conf"
FIRST = {
    "packages": {"postgresql": "17 installed"},
    "marks": {"postgresql": "manual"},
    "users": {"gazette": "x:996:996::/:/bin/sh"},
    "groups": {"gazette": "x:996:"},
    "files": {"/etc/profile": FILE, "/etc/redis": FOLDER, "/root/.bashrc": "link", BASHRC: FILE, NOTES: FILE},
    "units": {"gazette-redis.service": "loaded active"},
    "processes": {"996 redis-server": "1"},
    "ports": {"tcp 127.0.0.1:6477": "user 996"},
    "keys": {"db1": "1"},
    "messages": {"redis://127.0.0.1:6477/0 celery": "celery.starmap:0 gazette.publish:0"},
    "rows": {"article 1": "articles"},
    "borrowed": {},
}


def host(**changes):
    parts = copy.deepcopy(FIRST)
    for part, things in changes.items():
        parts[part] = {name: value for name, value in (parts[part] | things).items() if value is not None}
    return Snapshot(parts)


@pytest.mark.parametrize("judge", [comparison.harm, comparison.leftovers])
@pytest.mark.parametrize("value", [None, "x:1:other"])
@pytest.mark.parametrize("part", sorted(FIRST.keys() - {"processes", "borrowed"}))
def test_whatever_is_lost_or_changed_is_reported(judge, part, value):
    name = next(iter(FIRST[part]))
    (line,) = judge(host(), host(**{part: {name: value}}))
    assert line.startswith(f"{part}: {'~' if value else '-'} {name}")


def test_what_is_new_is_reported_only_after_destroy():
    now = host(files={"/etc/rabbitry": FOLDER}, users={"celery": "x:995:995"}, processes={"0 epmd": "1"})
    assert comparison.harm(host(), now) == []
    assert [line.split()[0] for line in comparison.leftovers(host(), now)] == [
        "users:",
        "files:",
        "processes:",
    ]


def test_people_and_their_homes_are_the_tests():
    homes = {"/home/ann": "0o40700 1000 1000", "/home/celery": "0o40700 995 995"}
    now = host(users={"ann": "x:1000:1000"}, files=homes)
    assert comparison.leftovers(host(), now) == ["files: + /home/celery (0o40700 995 995)"]


def test_a_file_in_the_ledger_may_differ_until_destroy_and_a_neighbours_only_by_a_block():
    borrowed = {"/etc/profile": "original", NOTES: "original", BASHRC: "block"}
    now = host(files=dict.fromkeys(borrowed, "other"), borrowed=borrowed)
    assert comparison.harm(host(), now) == [f"files: ~ {NOTES}: {FILE} -> other"]
    assert len(comparison.leftovers(host(), now)) == 3


def test_a_servers_directory_stays_only_with_a_neighbours_file():
    folder, theirs = {"/var/lib/redis": FOLDER}, {"/var/lib/redis/gazette-later.txt": FILE}
    assert comparison.leftovers(host(files=theirs), host(files=folder | theirs)) == []
    assert comparison.leftovers(host(), host(files=folder)) == [f"files: + /var/lib/redis ({FOLDER})"]


def test_a_servers_directory_has_another_owner_only_until_destroy():
    now = host(files={"/etc/redis": "0o42770 102 104"})
    assert (len(comparison.harm(host(), now)), len(comparison.leftovers(host(), now))) == (0, 1)


def test_the_broker_may_take_a_file_in_its_home_and_not_change_it():
    path = "/var/lib/rabbitmq/gazette-later.txt"
    before = host(files={path: FILE})
    assert comparison.harm(before, host(files={path: "0o100640 101 103 aa"})) == []
    assert comparison.harm(before, host(files={path: "0o100644 101 103 bb"}))


def test_what_a_test_prepares_may_stay_and_its_packages_must():
    before, files = host(), {"/opt/tool": FOLDER, "/opt/tool/a": FILE}
    expected = comparison.adopt(before, host(packages={"curl": "8 installed"}, files=files))
    now = host(files=files | {"/opt/tool/b": FILE, "/opt/toolbox": FILE})
    assert comparison.leftovers(before, now, expected) == [
        "packages: - curl",
        f"files: + /opt/toolbox ({FILE})",
    ]


@pytest.mark.parametrize(
    ("line", "up", "destroy"),
    [
        ("./inv up --check", True, False),
        ("cd ~/shop && /opt/tool/bin/rabbitry --env a dev --yes", True, False),
        (".venv/bin/ansible-playbook site.yml", True, False),
        ("./inv destroy --yes", False, True),
        ("./inv backup >/dev/null", False, False),
        ("chown dev /home/dev/rabbitry", False, False),
    ],
)
def test_commands_that_set_up_and_remove_are_known(line, up, destroy):
    assert (bool(UP.search(line)), bool(DESTROY.search(line))) == (up, destroy)
