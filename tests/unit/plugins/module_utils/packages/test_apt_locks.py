"""Each lock of apt and dpkg is waited for, and a command can ask what is waited for."""

from __future__ import annotations

import os

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.packages import apt_locks
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.errors import PackageError
from ansible_collections.rabbitry.stack.plugins.module_utils.records import current_run

from tests.unit.shared.hosts.fake_apt import FakeApt

LISTS = (
    "Reading package lists...\n"
    "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 77 (apt-get)\n"
    "E: Unable to lock directory /var/lib/apt/lists/\n"
)
DPKG = "dpkg: error: dpkg frontend lock was locked by another process with pid 77\n"
HELD = {
    LISTS: "/var/lib/apt/lists/lock, which process 77 (apt-get) holds",
    "E: Could not get lock /var/cache/apt/archives/lock. It is held by process 0\n": (
        "/var/cache/apt/archives/lock, which process 0 holds"
    ),
    "E: Could not get lock /var/lib/dpkg/lock-frontend - open (11: Resource temporarily unavailable)\n": (
        "/var/lib/dpkg/lock-frontend, which another process holds"
    ),
    DPKG: "dpkg frontend lock, which another process with pid 77 holds",
}


@pytest.fixture
def fake(tmp_path, monkeypatch):
    return FakeApt(tmp_path, monkeypatch)


@pytest.fixture
def told(fake, monkeypatch):
    """What a command would have been told in each pause."""
    texts = []
    fake.apt.lock_note.parent.mkdir(parents=True, exist_ok=True)  # on a Mac it is not /run

    class Clock:
        def monotonic(self):
            return len(texts) * apt_locks.SECONDS / 2

        def sleep(self, seconds):
            texts.append(current_run.awaited(fake.apt.lock_note))

    monkeypatch.setattr(apt_locks, "time", Clock())
    return texts


@pytest.mark.parametrize("said", HELD)
def test_a_held_lock_is_waited_for_and_named(fake, told, said):
    fake.answer(said, said)
    fake.apt.install(["redis"])
    assert "redis" in fake.host.manager.installed()
    assert told == [f"waiting up to 5 minutes for {HELD[said]}"] * 2
    assert not fake.apt.lock_note.exists()


def test_updating_and_purging_wait_too(fake, told):
    fake.answer(LISTS, "", LISTS)
    fake.apt.update()
    fake.apt.purge(["redis"])
    assert len(told) == 2


@pytest.mark.parametrize("said", [LISTS, DPKG])
def test_a_lock_that_stays_is_an_error_that_shows_its_holder(fake, told, said):
    fake.answer(*[said] * 4)
    with pytest.raises(PackageError, match="77") as failed:
        fake.apt.update()
    assert failed.value.hint == "ps -o pid,user,etime,args -p 77"
    assert len(fake.calls) == 3 and not fake.apt.lock_note.exists()


@pytest.mark.parametrize(
    "said",
    [
        "E: Could not open lock file /var/lib/dpkg/lock-frontend - open (13: Permission denied)\n",
        "E: Could not get lock /var/lib/apt/lists/lock - open (37: No locks available)\n",
    ],
)
def test_a_lock_that_nobody_holds_is_not_waited_for(fake, told, said):
    fake.answer(said)
    with pytest.raises(PackageError):
        fake.apt.update()
    assert told == []


def test_a_renewal_tells_of_a_wait_but_not_of_one_that_has_ended(tmp_path, monkeypatch):
    note = tmp_path / "note"
    monkeypatch.setattr(current_run.awaited, "__defaults__", (note,))
    assert current_run.renew({}, tmp_path) == ""
    note.write_text("waiting")
    assert current_run.renew({}, tmp_path) == "waiting"
    os.utime(note, (0, 0))
    assert current_run.renew({}, tmp_path) == ""
