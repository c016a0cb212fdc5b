"""Passwords of a stack that several checkouts look after: missing ones are taken over, never replaced."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records import ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.records import passwords as on_host
from ansible_collections.rabbitry.stack.plugins.plugin_utils import passwords
from ansible_collections.rabbitry.stack.plugins.plugin_utils.fault import Fault

ALL = ("brokers", "backends", "workers", "scheduler", "dashboard")


def checkout(path: Path, **secrets: str) -> Path:
    """An environment's state with these generated passwords."""
    for name, text in secrets.items():
        place = path / "secrets" / name.replace("__", "/")
        place.parent.mkdir(parents=True, exist_ok=True)
        place.write_text(text)
    path.mkdir(exist_ok=True)
    return path


def up(state: Path, host: Path, groups: tuple[str, ...] = ALL) -> None:
    """What a run leaves on a host and here."""
    host.mkdir(exist_ok=True)
    on_host.put(passwords.for_host(state, groups), host)
    passwords.remember(state)


def judged(state: Path, host: Path, env: str = "local") -> list[Fault]:
    return passwords.judge(
        {"passwords": on_host.stored_digest(host), "env": env, "unrecorded": []}, state, "local", "web1"
    )


def fetched(state: Path, *hosts: Path) -> bool:
    return passwords.take_over(state, [(host / on_host.NAME).read_bytes() for host in hosts])


@pytest.fixture
def anna(tmp_path: Path) -> Path:
    return checkout(tmp_path / "anna", redis="r1", admin="a1", user__shop="s1")


@pytest.fixture
def host(tmp_path: Path, anna: Path) -> Path:
    up(anna, tmp_path / "host")
    return tmp_path / "host"


def test_a_second_checkout_takes_over_what_it_lacks(anna: Path, host: Path, tmp_path: Path) -> None:
    bob = checkout(tmp_path / "bob", redis="drawn by ./inv describe")
    (fault,) = judged(bob, host)
    assert "another checkout" in fault.message and "./inv secrets --fetch" in fault.hint
    assert fetched(bob, host)
    assert passwords.read_generated(bob) == passwords.read_generated(anna)
    assert (bob / "secrets/user/shop").stat().st_mode & 0o777 == 0o600
    assert judged(bob, host) == judged(anna, host) == []


def test_a_single_one_that_is_missing_is_taken_over_and_no_other(anna: Path, host: Path) -> None:
    assert not passwords.is_lacking(anna)
    (anna / "secrets/redis").unlink()
    (anna / "secrets/admin").write_text("a2")
    assert passwords.is_lacking(anna)
    assert fetched(anna, host)
    assert passwords.read_generated(anna) == {"redis": "r1", "admin": "a2", "user/shop": "s1"}


def test_a_change_from_one_checkout_is_not_undone_from_another(
    anna: Path, host: Path, tmp_path: Path
) -> None:
    bob = checkout(tmp_path / "bob")
    fetched(bob, host)
    (bob / "secrets/redis").write_text("r2")
    assert judged(bob, host) == []  # to change one is anybody's right
    up(bob, host)
    assert judged(bob, host) == [] and judged(anna, host)
    assert not fetched(anna, host)  # nothing is missing
    passwords.take_over(anna, [(host / on_host.NAME).read_bytes()], every=True)
    assert (anna / "secrets/redis").read_text() == "r2" and judged(anna, host) == []


def test_a_host_that_an_older_run_was_limited_away_from_is_known(anna: Path, host: Path) -> None:
    (anna / "secrets/redis").write_text("r2")
    passwords.remember(anna)
    (anna / "secrets/redis").write_text("r3")
    assert judged(anna, host) == []


def test_each_host_keeps_what_its_services_work_with(anna: Path, tmp_path: Path) -> None:
    broker, backend = tmp_path / "one", tmp_path / "two"
    up(anna, broker, ("brokers",))
    up(anna, backend, ("backends", "workers"))
    kept = [on_host.read((host / on_host.NAME).read_bytes())["files"] for host in (broker, backend)]
    assert kept == [{"admin": "a1", "user/shop": "s1"}, {"redis": "r1"}]
    bob = checkout(tmp_path / "bob")
    fetched(bob, broker, backend)
    assert passwords.read_generated(bob) == passwords.read_generated(anna)


def test_a_host_of_an_earlier_version_keeps_none_and_they_are_asked_for(tmp_path: Path) -> None:
    host = tmp_path / "host"
    host.mkdir()
    bob = checkout(tmp_path / "bob", redis="drawn")
    (fault,) = judged(bob, host)
    assert "was set up from another checkout" in fault.message and "--new-passwords" in fault.hint
    assert judged(bob, host, env="") == []  # nothing was set up there
    assert judged(checkout(tmp_path / "vault"), host) == []  # the inventory gives all of them
    (bob / passwords.IN_USE).write_text("{}")
    assert judged(bob, host) == []


@pytest.mark.parametrize("content", [b"", b"{", b"[]", b'{"schema": 9, "files": {}}'])
def test_what_cannot_be_read_is_not_taken_over(tmp_path: Path, content: bytes) -> None:
    state = checkout(tmp_path / "bob", redis="r1")
    assert not passwords.take_over(state, [content])
    assert passwords.read_generated(state) == {"redis": "r1"}


def test_nothing_is_written_beside_the_secrets(tmp_path: Path) -> None:
    state, host = checkout(tmp_path / "bob"), tmp_path / "host"
    host.mkdir()
    on_host.put({"set": "x", "since": 1.0, "files": {"../in-use.json": "{}", "redis": "r1"}}, host)
    fetched(state, host)
    assert not (state / passwords.IN_USE).exists() and passwords.read_generated(state) == {"redis": "r1"}


def test_the_file_on_the_host_is_root_s_and_no_ledger(host: Path) -> None:
    assert (host / on_host.NAME).stat().st_mode & 0o777 == 0o600
    assert ledger.load_all(host) == []


def test_containers_of_another_folder_keep_their_passwords(anna: Path, tmp_path: Path) -> None:
    bob = checkout(tmp_path / "bob", redis="drawn")
    values = str(anna / "compose/.env")
    (fault,) = passwords.judge_contained(values, bob, "rabbitry-local")
    assert (
        f"`rabbitry-local` were set up from another checkout, and their passwords are in `{anna}`"
        in fault.message
    )
    assert f"cp -rp {anna} .state/" in fault.hint and "--new-passwords" in fault.hint
    assert passwords.judge_contained(values, anna, "rabbitry-local") == []  # an `up` that did not end
    assert passwords.judge_contained("", bob, "rabbitry-local") == []  # there are none
    (bob / passwords.IN_USE).write_text("{}")  # it has them from there
    assert passwords.judge_contained(values, bob, "rabbitry-local") == []


def test_passwords_that_nobody_knows_any_more_are_replaced(tmp_path: Path) -> None:
    bob = checkout(tmp_path / "bob", redis="drawn")
    # The second path is the one of plain `docker compose` in a checkout.
    for values in ("gone/.state/local/compose/.env", "rabbitry/compose/.env"):
        assert passwords.judge_contained(str(tmp_path / values), bob, "rabbitry-local") == []


def test_the_lock_of_another_hosts_lookup_is_no_password(tmp_path: Path) -> None:
    lock = f"{'9' * 40}.ansible_lockfile"
    state = checkout(tmp_path, **{"redis": "a", "user__door.lock": "b", lock: "", f"user__{lock}": ""})
    assert passwords.read_generated(state) == {"redis": "a", "user/door.lock": "b"}
