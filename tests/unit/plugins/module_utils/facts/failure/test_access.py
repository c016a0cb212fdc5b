"""A service's needs are tried as its account, and each obstacle has the command that removes it."""

import errno
import json
import os
import pwd
import socket
import struct
import subprocess
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.failure import (
    drop_ins,
    needs,
    network,
    trial,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.host import mounts, obstacles
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.services import failure
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

# Root may do everything, so it tries another account.
USER = pwd.getpwuid(os.geteuid()).pw_name if os.geteuid() else "nobody"


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """A folder of the service's account, which is the whole of its needs."""
    opened = [one for one in tmp_path.parents if not os.geteuid() and not one.stat().st_mode & 1]
    for one in opened:
        one.chmod(one.stat().st_mode | 1)
    own(tmp_path, 0o755)
    monkeypatch.setattr(failure, "LAUNCH", str(own(tmp_path / "launch", 0o755)))
    return tmp_path


def own(path, mode):
    path.exists() or path.touch()
    os.chown(path, pwd.getpwnam(USER).pw_uid, -1)
    path.chmod(mode)
    return path


def tried(folder, *log, entries=(), **definition):
    service = Service(name="web", user=USER, command=(failure.LAUNCH,), working_dir=str(folder), **definition)
    ledger = Ledger("web", folder / "ledger")
    ledger.record("service", "web", supervisor="supervisord")
    for kind, name, facts in entries:
        ledger.record(kind, str(name), **facts)
    return failure.tried(service, "supervisord", log, [ledger], is_running=False)


def test_nothing_is_in_the_way_of_a_service_that_can_do_all(folder):
    with socket.create_server(("127.0.0.1", 0)) as server:
        address = f"127.0.0.1:{server.getsockname()[1]}"
        log = f"Error: cannot write '{own(folder / 'log', 0o600)}': Permission denied"
        assert tried(folder, log, wait_for=(address,)) == {"obstacles": [], "drop_ins": [], "untried": ""}


@pytest.mark.parametrize(
    ("name", "mode", "said"),
    [
        ("launch", 0o644, "run"),
        ("settings", 0o200, "read"),
        ("a b.log", 0o400, "write"),
        ("sub", 0o600, "enter"),
    ],
)
@pytest.mark.programs("chmod")
def test_the_command_of_an_obstacle_removes_it(folder, name, mode, said):
    (folder / "sub").mkdir()
    own(folder / "sub", 0o700)
    watch = tuple(str(own(folder / one, 0o600)) for one in ("settings", "a b.log"))
    log = [
        f"PermissionError: [Errno 13] Permission denied: '{folder}/{one}'" for one in ("a b.log", "sub/new")
    ]
    own(folder / name, mode)
    (obstacle,) = tried(folder, *log, watch=watch)["obstacles"]
    assert obstacle["message"].startswith(f"`{USER}` cannot {said} `{folder / name}`: it is {USER}:")
    subprocess.run(["sh", "-c", obstacle["command"].removeprefix("sudo ")], check=True)
    assert tried(folder, *log, watch=watch)["obstacles"] == []


def test_a_mode_that_rabbitry_declares_gets_no_command(folder):
    file = own(folder / "settings", 0o200)
    found = tried(folder, entries=[("file", file, {"mode": "0640"})], watch=(str(file),))
    assert [one["command"] for one in found["obstacles"]] == [""]


@pytest.mark.parametrize("of_host", [0, os.ST_RDONLY])
def test_the_sandbox_of_the_watcher_is_no_obstacle_of_a_service(folder, monkeypatch, of_host):
    def statvfs(path):
        return SimpleNamespace(f_flag=of_host if path.startswith("/proc/1/") else os.ST_RDONLY)

    monkeypatch.setattr(os, "statvfs", statvfs)
    assert bool(tried(folder, entries=[("directory", folder, {})])["obstacles"]) == bool(of_host)


def test_an_account_that_is_gone_is_not_tried(folder):
    service = Service(name="web", user="gone", command=("/bin/sh",))
    assert "no such account" in failure.tried(service, "systemd", [], [], is_running=False)["untried"]


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ('Error: {cannot_read_enabled_plugins_file,"/etc/x",eacces}', [("read", "/etc/x")]),
        ("x.service: Failed at step EXEC spawning /opt/launch: Permission denied", [("run", "/opt/launch")]),
        ("supervisor: couldn't exec /opt/launch: EACCES", [("run", "/opt/launch")]),
        ("PermissionError: [Errno 13] Permission denied: 'logs/a.log'", [("write", "/app/logs/a.log")]),
        ("10:00:07 Cannot connect to amqp://app:***@mq:5672/app: timed out", [("connect", "mq:5672")]),
        ('connection to server at "db" (10.0.0.2), port 5432 failed', [("connect", "db:5432")]),
        ("HTTPConnectionPool(host='api', port=80): Max retries", [("connect", "api:80")]),
        ('could not translate host name "db" to address', [("resolve", "db")]),
        ("Error 110 connecting to 169.254.169.254:80.", []),
        ("closing AMQP connection <0.1.0> (10.0.0.9:40112 -> 10.0.0.1:5672)", []),
        ('  File "/app/tasks.py", line 3, in <module>', []),
    ],
)
def test_what_an_error_names(line, expected):
    assert needs.named([line], "/app") == expected


def test_an_error_about_a_semaphore_implies_its_folder(monkeypatch):
    monkeypatch.setattr(needs.Path, "exists", lambda _: True)
    assert needs.implied(["sl = self._semlock = _billiard.SemLock("]) == [("write", "/dev/shm")]
    assert needs.implied(["open('/srv/a')"]) == []


@pytest.mark.linux("the flags of mounts")
@pytest.mark.parametrize(
    ("action", "changes", "options", "said", "command"),
    [
        ("run", {"f_flag": 8}, "rw", "is mounted with `noexec`", "remount,bind,exec"),
        ("write", {"f_flag": os.ST_RDONLY}, "rw", "is mounted read-only", "remount,bind,rw"),
        ("write", {"f_flag": os.ST_RDONLY}, "ro", "is mounted read-only", "remount,rw"),
        ("write", {"f_favail": 0}, "rw", "no free inodes", ""),
    ],
)
def test_a_mount_is_named_with_its_option(tmp_path, monkeypatch, action, changes, options, said, command):
    (tmp_path / "mounts").write_text(f"1 1 0:1 / {tmp_path.resolve()} rw - ext4 /dev/a {options}\n")
    filesystem = {"f_flag": 0, "f_files": 9, "f_favail": 9, "f_blocks": 9, "f_bavail": 9} | changes
    monkeypatch.setattr(mounts, "TABLE", tmp_path / "mounts")
    monkeypatch.setattr(os, "statvfs", lambda _: SimpleNamespace(**filesystem))
    found = obstacles.of_path(USER, action, str(tmp_path / "mounts"))
    assert said in found["message"]
    assert found["command"] == (f"sudo mount -o {command} {tmp_path.resolve()}" if command else "")


@pytest.mark.linux("ACLs as attributes")
def test_an_entry_of_an_acl_is_named(tmp_path, monkeypatch):
    entry = struct.pack("<IHHI", 2, 2, 0, pwd.getpwnam(USER).pw_uid)
    monkeypatch.setattr(os, "getxattr", lambda *_: entry)
    found = obstacles.of_path(USER, "read", str(tmp_path))
    assert found["message"].endswith(f"its ACL has `user:{USER}:---`")
    assert found["command"] == f"sudo setfacl -x user:{USER} {tmp_path}"


@pytest.mark.linux("chattr")
@pytest.mark.parametrize("is_of_folder", [False, True])
def test_a_refused_write_names_the_path_with_the_attribute(tmp_path, monkeypatch, is_of_folder):
    (file := tmp_path / "redis.conf").touch()
    fixed = tmp_path if is_of_folder else file

    def ioctl(descriptor, *_):
        return struct.pack("=II", 0x10 * os.path.samestat(os.fstat(descriptor), fixed.stat()), 0)

    monkeypatch.setattr(obstacles.files.fcntl, "ioctl", ioctl)
    error = obstacles.explained(OSError(errno.EPERM, "Operation not permitted", str(file)))
    assert error.message.startswith(f"`{file}` cannot be written: ") and "`immutable`" in error.message
    assert error.hint == f"sudo chattr -i {fixed}"


def test_a_refusal_without_an_obstacle_keeps_the_systems_words(tmp_path):
    error = OSError(errno.EPERM, "Operation not permitted", str(tmp_path))
    assert obstacles.explained(error).message == f"`{tmp_path}` cannot be used: Operation not permitted"


@pytest.mark.as_linux
@pytest.mark.parametrize(
    ("listens", "policy", "said", "command"),
    [
        (False, "drop", "nothing listens there", ""),
        (True, "accept", "although a program listens there", ""),
        (True, "drop", "a firewall", "sudo nft insert rule inet own in iif lo accept"),
    ],
)
def test_a_firewall_is_blamed_only_where_a_program_listens(monkeypatch, listens, policy, said, command):
    chain = {"family": "inet", "table": "own", "name": "in", "hook": "input", "policy": policy}
    answers = {"iptables": "-P INPUT ACCEPT\n", "nft": json.dumps({"nftables": [{"chain": chain}]})}
    monkeypatch.setattr(network.programs, "run", lambda words, _: SimpleNamespace(stdout=answers[words[0]]))
    monkeypatch.setattr(network.ports, "listeners", lambda: [{"port": 5672, "address": "0.0.0.0"}] * listens)
    found = network.obstacle(USER, trial.Failure("connect", "127.0.0.1:5672", trial.REFUSED))
    assert said in found["message"] and found["command"] == command


@pytest.mark.as_linux
@pytest.mark.parametrize("is_there", [False, True])
def test_a_missing_library_is_named_with_its_package(tmp_path, monkeypatch, is_there):
    error = "redis-server: error while loading shared libraries: libj.so.2: No such file or directory"
    library = own(tmp_path / "libj.so.2", 0o644) if is_there else tmp_path / "libj.so.2"
    answers = {"*/libj.so.2": SimpleNamespace(stdout=f"libj2:amd64: {library}\n")}
    monkeypatch.setattr(obstacles.programs, "find", lambda name: name)
    monkeypatch.setattr(obstacles.programs, "run", lambda words, _: answers[words[-1]])
    (found,) = map(obstacles.of_package, needs.missing([error]))
    assert found is None if is_there else found["command"] == "sudo apt-get install --reinstall -y libj2"


@pytest.mark.parametrize(
    ("was_ready", "since", "served", "is_suspect"),
    [(0, 0, "", True), (2**40, 0, "", False), (0, 0, "up", False), (0, 1, "", False), (0, 2**40, "", True)],
)
def test_an_added_file_is_suspect_until_the_service_has_started_with_it(
    tmp_path, monkeypatch, was_ready, since, served, is_suspect
):
    (tmp_path / "conf.d").mkdir()
    added, ours = (own(tmp_path / "conf.d" / name, 0o644) for name in ("a.conf", "b.conf"))
    monkeypatch.setattr(drop_ins.programs, "run", lambda *_: SimpleNamespace(stdout=served))
    service = {"kind": "service", "name": "rabbitmq-server", "watch": [str(tmp_path / "rabbitmq.conf")]}
    service |= {"supervisor": "systemd", "unit_path": []}
    monkeypatch.setattr(drop_ins, "unit_files", lambda *_: [])
    (found,) = drop_ins.obstacles(service, [{"kind": "file", "name": str(ours)}], was_ready, since)
    assert f"`{added}`" in found["message"]
    assert found["command"] == (f"sudo mv {added} {added}.off" if is_suspect else "")
