"""A server's data counts as lost when it was there and is gone, unless Rabbitry has moved it."""

from __future__ import annotations

import os
import shutil
import socket
import threading
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.drift.differences import drift
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.records import seal
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.services import lost_data

PATTERNS = ["dump.rdb", "appendonlydir"]


@pytest.fixture
def data(tmp_path):
    (tmp_path / "data/appendonlydir").mkdir(parents=True)
    for name in ("dump.rdb", "appendonlydir/1.aof"):
        (tmp_path / "data" / name).touch()
    return tmp_path / "data"


@pytest.fixture
def ledger(data):
    ledger = Ledger("redis", data.parent / "ledger")
    lost_data.expect(ledger, "redis-server", str(data), PATTERNS)
    lost_data.remember(ledger, "redis-server")
    return ledger


@pytest.mark.parametrize("name", [".", "appendonlydir", "appendonlydir/1.aof"])
def test_data_that_is_gone_is_lost(ledger, data, name):
    assert drift(ledger.find(lost_data.KIND, "redis-server")) is None
    (data / name).unlink() if (data / name).is_file() else shutil.rmtree(data / name)
    assert (
        drift(ledger.find(lost_data.KIND, "redis-server"))
        == f"the data of `redis-server` is lost: `{data}/appendonlydir` is missing or empty"
    )


def test_a_folder_that_the_running_server_has_made_again_is_no_data(ledger, data):
    shutil.rmtree(data / "appendonlydir")
    (data / "appendonlydir/stores").mkdir(parents=True)
    assert "is lost" in drift(ledger.find(lost_data.KIND, "redis-server"))


def test_a_server_that_is_ready_without_its_files_has_still_lost_them(ledger, data):
    shutil.rmtree(data)
    lost_data.remember(ledger, "redis-server")
    assert "is lost" in drift(ledger.find(lost_data.KIND, "redis-server"))


def test_new_files_after_a_restart_leave_the_host_set_up(ledger, data):
    seal.seal("local", "digest", ledger.root)
    (data / "appendonlydir/2.aof").touch()
    lost_data.remember(ledger, "redis-server")
    assert drift(ledger.find(lost_data.KIND, "redis-server")) is None and seal.current(ledger.root)


def test_a_snapshot_beside_the_log_is_not_needed(ledger, data):
    (data / "dump.rdb").unlink()
    assert drift(ledger.find(lost_data.KIND, "redis-server")) is None


def test_data_that_was_moved_by_a_command_is_not_lost(ledger, data):
    ledger.amend(lost_data.KIND, "redis-server", since=0)
    data.rename(data.with_name("data.20270103-120000"))
    assert drift(ledger.find(lost_data.KIND, "redis-server")) is None


def test_a_new_directory_has_lost_nothing(ledger, data):
    lost_data.expect(ledger, "redis-server", f"{data}-new", PATTERNS)
    assert drift(ledger.find(lost_data.KIND, "redis-server")) is None


def test_a_server_that_has_replaced_its_files_has_lost_nothing(ledger, data):
    (data / "appendonlydir/stores").mkdir()
    os.utime(data / "appendonlydir/stores", (1, 1))
    (data / "appendonlydir/1.aof").unlink()
    assert drift(ledger.find(lost_data.KIND, "redis-server")) is None


@pytest.mark.parametrize("is_mounted", [False, True])
def test_files_in_a_bare_mount_point_are_not_the_data(ledger, data, monkeypatch, is_mounted):
    fstab = data.with_name("fstab")
    fstab.write_text(f"#/dev/a {data.parent} ext4\n/dev/b / ext4\n\n/dev/c none swap\n/dev/d\t{data} ext4\n")
    monkeypatch.setattr(lost_data, "FSTAB", fstab)
    monkeypatch.setattr(lost_data.trees, "is_mount", lambda point: is_mounted and point == data)
    assert (drift(ledger.find(lost_data.KIND, "redis-server")) is None) == is_mounted
    if is_mounted:
        lost_data.refuse_unmounted("redis-server", data, "systemd")
        return
    with pytest.raises(HintedError, match="which is not mounted") as refusal:
        lost_data.refuse_unmounted("redis-server", data, "systemd")
    assert refusal.value.hint.startswith(f"sudo systemctl stop redis-server && sudo mount {data} ")


@pytest.mark.linux("the list of a process's open files")
@pytest.mark.parametrize("is_deleted", [False, True])
def test_a_broker_is_killed_only_if_it_writes_to_deleted_files(ledger, data, monkeypatch, is_deleted):
    killed = []
    monkeypatch.setattr(lost_data.os, "kill", lambda pid, _: killed.append(pid))
    control = SimpleNamespace(states=lambda _: {"redis-server": SimpleNamespace(pid=os.getpid())}, stop=len)
    with (data / "appendonlydir/1.aof").open("a"):
        shutil.rmtree(data) if is_deleted else data.rename(data.with_name("elsewhere"))
        said = lost_data.recover(ledger, control, SimpleNamespace(name="redis-server"), "", check=False)
    assert bool(killed) == is_deleted == ("starts empty" in said) != ("still runs" in said)


@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize("answer", [b"-WRONGPASS invalid password\r\n", b"", None])
def test_a_redis_that_listens_is_not_killed_without_its_data(ledger, data, monkeypatch, answer, check):
    def reply():
        for _ in ("its directory", "its data"):
            with listener.accept()[0] as connection:
                connection.recv(1000)
                connection.sendall(answer)

    killed = []
    monkeypatch.setattr(lost_data.os, "kill", lambda pid, _: killed.append(pid))
    control = SimpleNamespace(states=lambda _: {"redis-server": SimpleNamespace(pid=77)}, stop=len)
    shutil.rmtree(data)
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        ready = {"tcp": f"127.0.0.1:{listener.getsockname()[1]}"}
        ledger.record(
            "service", "redis-server", definition={"command": ["redis", f"{data}/a"], "ready": ready}
        )
        arguments = ledger, control, SimpleNamespace(name="redis-server"), "secret"
        if answer is None:
            assert "so it starts empty" in lost_data.recover(*arguments, check=check)
            assert killed == ([] if check else [77])
            return
        listener.listen()
        threading.Thread(target=reply, daemon=True).start()
        with pytest.raises(HintedError, match="cannot be asked for the data") as refusal:
            lost_data.recover(*arguments, check=check)
    assert not killed and refusal.value.hint.startswith("sudo kill -9 77 ")
