"""The program that backs up on a host: when it does, what stays, and that `restore` reads what it wrote."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterator
from datetime import datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer
from typing import Any, ClassVar

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.backup import (
    age,
    archive,
    controller_copy,
    folder,
    listing,
    service,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.exported import EXCHANGES
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.client import NotReady
from ansible_collections.rabbitry.stack.plugins.plugin_utils.backup_key import backup_recipient
from ansible_collections.rabbitry.stack.plugins.plugin_utils.controller_files import controller_files

from rabbitry.backup.archive import open_backup
from rabbitry.errors import StackError
from tests.unit.shared.stack.backups import install_age

DEFINITIONS, KEYS = archive.DEFINITIONS, archive.KEYS
NIGHT, NAME = datetime(2026, 12, 20, 3, 15), "20261220-031500"
KEEP = {"days": 3, "weeks": 2, "months": 2}


class Api(BaseHTTPRequestHandler):
    """A broker with an internal exchange that its definitions lack, and a queue with messages."""

    def do_GET(self) -> None:
        exchange = {"vhost": "app", "name": "inner", "internal": True}
        answers: dict[str, Any] = {
            "/api/definitions": {"rabbitmq_version": "4.3.6", "exchanges": [], "queues": [], "bindings": []},
            EXCHANGES: [exchange, {**exchange, "name": "amq.x"}],
        }
        answer = answers.get(self.path, [{"vhost": "app", "name": "default", "messages": 3}])
        self.send_response(200 if self.headers["Authorization"] else 401)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    def log_message(self, *_: object) -> None:
        pass


class Redis(StreamRequestHandler):
    """A master with a key of bytes in one database, a lock, and keys that are not worth keeping.

    It answers DUMP and PTTL only when all of them have come: a client that waits for each gets nothing.
    """

    NAMES = (b"k\xff", b"lock", b"rabbitry:outcomes:messages", b"expired", b"rabbitry:written")
    ANSWERS: ClassVar = {
        b"PING": b"+PONG",
        b"INFO": b"$45\r\nrole:master\r\n# Keyspace\r\ndb2:keys=4,expires=0",
        b"SCAN": b"*2\r\n$1\r\n0\r\n*5" + b"".join(b"\r\n$%d\r\n%s" % (len(name), name) for name in NAMES),
        b"MEMORY": b"-NOPERM this user has no permissions",
        b"TIME": b"*2\r\n$3\r\n100\r\n$4\r\n2000",
        b"DUMP": b"$7\r\n\x00\xfe\r\n\xc3\xa9\xc3",
        b"PTTL k\xff": b":-1",
        b"PTTL lock": b":5000",
        b"PTTL rabbitry:outcomes:messages": b":5000",
        b"PTTL expired": b":-2",
    }

    def handle(self) -> None:
        answers = b""
        while count := self.rfile.readline()[1:].strip():
            words = [self.rfile.read(int(self.rfile.readline()[1:]) + 2)[:-2] for _ in range(int(count))]
            answers += self.ANSWERS.get(b" ".join(words), self.ANSWERS.get(words[0], b"+OK")) + b"\r\n"
            if words[0] not in (b"DUMP", b"PTTL") or words == [b"PTTL", b"expired"]:
                self.wfile.write(answers)
                answers = b""


@pytest.fixture
def settings(tmp_path: Path) -> Iterator[dict[str, Any]]:
    server, redis = ThreadingHTTPServer(("127.0.0.1", 0), Api), ThreadingTCPServer(("127.0.0.1", 0), Redis)
    for one in (server, redis):
        threading.Thread(target=one.serve_forever, args=(0.05,), daemon=True).start()
    port = redis.server_address[1]
    yield {
        "directory": str(tmp_path / "backups"),
        "keep": KEEP,
        "key_file": "",
        "salt": "rabbitry/local",
        "command": "",
        "at": "03:15",
        "state": str(tmp_path / "state"),
        "host": "web1",
        "applications": {"app": "/opt/rabbitry", "blog": "/opt/rabbitry/apps/blog"},
        "only_data": False,
        "app_hosts": [],
        "env": "local",
        "inventory": "inventory/local.yml",
        "broker": {"url": f"http://127.0.0.1:{server.server_port}", "username": "a", "password": "b"},
        "redis": {"hosts": ["127.0.0.1"], "port": port, "password": "c", "tls": False, "without": []},
    }
    for one in (server, redis):
        one.shutdown()
        one.server_close()


def test_restore_reads_it(settings: dict[str, Any]) -> None:
    service.back_up(settings, NIGHT)
    kept = open_backup(Path(settings["directory"]) / NAME)
    assert [one["name"] for one in kept.read(DEFINITIONS)["exchanges"]] == ["inner"]
    assert [json.loads(line) for line in kept.lines(KEYS)] == [
        {"db": 2, "key": "a/8=", "ends": 0, "value": "AP4NCsOpww=="},
        {"db": 2, "key": "bG9jaw==", "ends": 105_002, "value": "AP4NCsOpww=="},
    ]
    assert (kept.manifest["keys"], kept.manifest["rabbitmq"]) == (2, "4.3.6")
    assert kept.manifest["messages"] == {"app/default": 3}
    assert {"env", "inventory", "runs_on", "time"} <= set(kept.manifest)


def test_tasks_that_redis_carries_are_left_out(settings: dict[str, Any]) -> None:
    carried = {**settings, "broker": {**settings["broker"], "url": ""}}
    service.back_up(
        {**carried, "redis": {**settings["redis"], "without": [2]}}, datetime(2026, 12, 20, 3, 15)
    )
    kept = open_backup(Path(settings["directory"]) / NAME)
    assert (kept.has(DEFINITIONS), list(kept.lines(KEYS)), kept.manifest["rabbitmq"]) == (False, [], "")


def give_key(settings: dict[str, Any], root: Path, key: str) -> None:
    """What `up` does with a key: the host gets the public key, and the controller's files."""
    recipient = backup_recipient(key, settings["salt"])
    files = {
        "own": f"{key}\n",
        "on-host": f"{recipient}\n",
        "inventory/shop.yml": "",
        ".state/shop/secrets/redis": "pw",
    }
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, encoding="utf-8")
    settings["key_file"] = str(root / "on-host")
    content = controller_files(str(root / "inventory/shop.yml"), [], str(root / ".state/shop"))
    assert controller_copy.keep(root / "state/backup", content, recipient, check=True)
    assert controller_copy.keep(root / "state/backup", content, recipient)
    assert not controller_copy.keep(root / "state/backup", content, recipient)


def give_data(root: Path, name: str) -> None:
    (root / "state" / name).mkdir(parents=True)
    (root / "state" / name / "bills").write_text("precious", encoding="utf-8")


def test_with_its_key_it_has_all_that_a_new_controller_needs(
    settings: dict[str, Any], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    install_age(tmp_path, monkeypatch)
    give_key(settings, tmp_path, "sesame")
    give_data(tmp_path, "data-blog")
    service.back_up(settings, NIGHT)
    place = Path(settings["directory"]) / NAME
    on_host = b"".join(
        path.read_bytes() for path in (*place.iterdir(), *(tmp_path / "state/backup").iterdir())
    )
    assert not any(secret in on_host for secret in (b"inner", b"precious", b"secrets/redis"))
    kept = open_backup(place, str(tmp_path / "own"))
    assert kept.manifest["inventory"] == "inventory/shop.yml"
    assert kept.manifest["keys"] == 3, "only an encrypted backup has the saved tasks"
    assert [(one["path"], one["text"]) for one in kept.read(archive.CONTROLLER)["state"]] == [
        ("secrets/redis", "pw")
    ]
    assert kept.manifest["data"] == [{"file": "data-1.tar", "host": "web1", "app": "blog"}]
    with kept.open("data-1.tar") as stream:
        assert [*folder.digests(folder.members(stream))] == ["bills"]
    (tmp_path / "own").write_text("other", encoding="utf-8")
    with pytest.raises(StackError, match="does not decrypt"):
        open_backup(place, str(tmp_path / "own"))


def test_a_new_key_and_a_restore_bring_a_backup_at_once(
    settings: dict[str, Any], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def reason(hours: float, set_up: float = -9) -> str:
        return service.reason_now(settings, NIGHT + timedelta(hours=set_up), NIGHT + timedelta(hours=hours))

    install_age(tmp_path, monkeypatch)
    assert (reason(1), reason(1, set_up=0.5)) == (archive.DAILY, archive.AFTER_UP)
    service.back_up(settings, NIGHT)
    assert not open_backup(Path(settings["directory"]) / NAME).has(archive.CONTROLLER), "no key, no passwords"
    for key in ("one", "two"):
        assert reason(1) == ""
        give_key(settings, tmp_path, key)
        assert reason(1) == archive.AFTER_UP
        service.back_up(settings, NIGHT + timedelta(minutes=5))
    assert (reason(1), reason(24)) == ("", archive.DAILY)
    (tmp_path / "state/backup" / service.RESTORED).touch()
    assert reason(1) == archive.AFTER_RESTORE


def test_another_host_saves_its_data_under_its_name(settings: dict[str, Any], tmp_path: Path) -> None:
    settings |= {"only_data": True, "host": "web2"}
    assert service.reason_now(settings, NIGHT, NIGHT) == ""
    give_data(tmp_path, "data")
    assert service.reason_now(settings, NIGHT, NIGHT)
    service.back_up(settings, NIGHT)
    manifest = open_backup(Path(settings["directory"]) / f"{NAME}-web2").manifest
    assert (manifest["only_data"], [*manifest["files"]]) == (True, [archive.HISTORY, "data-1.tar"])


def test_a_backup_that_fails_leaves_nothing(
    settings: dict[str, Any], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    killed = Path(settings["directory"], f"{archive.UNFINISHED}killed")
    killed.mkdir(parents=True)
    with pytest.raises(NotReady):
        service.back_up({**settings, "redis": {**settings["redis"], "hosts": []}}, NIGHT)
    install_age(tmp_path, monkeypatch)
    give_key(settings, tmp_path, "sesame")
    install_age(tmp_path, monkeypatch, "#!/bin/sh\necho 'age: no space left' >&2; exit 1\n")
    with pytest.raises(age.CannotEncrypt, match="no space left"):
        service.back_up(settings, NIGHT)
    assert list(killed.parent.iterdir()) == []


def test_one_that_lacks_a_part_fails_and_pushes_out_no_whole_one(settings, tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(service.user_command, "service", lambda home: {"user": "nobody"})
    owner = {"name": "blog", "db": 2, "vhost": "posts", "user": "blog"}
    settings |= {"keep": {"days": 1, "weeks": 0, "months": 0}, "owners": [owner]}
    service.back_up(settings, NIGHT)
    assert open_backup(Path(settings["directory"]) / NAME).manifest["owners"] == [owner]
    # The application has no Python that could read it.
    (tmp_path / "state/beat-blog").mkdir(parents=True)
    (tmp_path / "state/beat-blog/schedule").touch()
    for days in (1, 2):
        with pytest.raises(service.Incomplete, match="not in the backup: the last runs"):
            service.back_up(settings, NIGHT + timedelta(days=days))
    assert archive.times(Path(settings["directory"])) == [NIGHT + timedelta(days=2), NIGHT]


def test_the_directory_of_a_running_backup_stays(tmp_path: Path) -> None:
    with archive.staging_directory(tmp_path) as one, archive.staging_directory(tmp_path):
        assert one.exists()


def test_last_night_s_backup_outlives_later_ones_of_the_day() -> None:
    times = [NIGHT + timedelta(hours=hours) for hours in (9, 5, 0)]
    assert service.backups_to_delete(times, KEEP) == [times[1]]


def test_the_newest_of_each_day_week_and_month_stays() -> None:
    newest = datetime(2026, 12, 20, 3, 15)
    times = [newest - timedelta(hours=12 * number) for number in range(120)]
    gone = service.backups_to_delete(times, KEEP)
    assert [moment.strftime("%m-%d %H") for moment in times if moment not in gone] == [
        *("12-20 03", "12-19 15", "12-18 15"),
        # The Sunday before, and the last day of November.
        *("12-13 15", "11-30 15"),
    ]
    assert service.backups_to_delete(times[:1], KEEP) == []


@pytest.mark.parametrize(
    ("last", "due"),
    [
        (None, "20 03:15"),
        ("20 03:16", "21 03:15"),
        ("19 03:16", "20 03:15"),
        ("20 11:00", "21 03:15"),
    ],
    ids=["none yet", "done", "missed", "one by hand"],
)
def test_a_missed_backup_is_made_at_once(last: str | None, due: str) -> None:
    def moment(text: str) -> datetime:
        return datetime.strptime(f"2026-12-{text}", "%Y-%m-%d %H:%M")

    assert service.next_backup_time("03:15", last and moment(last), moment("20 12:00")) == moment(due)


def test_a_command_that_failed_gets_the_backup_again(settings: dict[str, Any], tmp_path: Path) -> None:
    service.back_up(settings, NIGHT)
    with pytest.raises(service.NotTaken, match="only on this host") as failed:
        service.take_away({**settings, "command": "exit 3 # token"})
    assert "token" not in str(failed.value)
    assert [one["taken"] for one in listing.backups(Path(settings["directory"]))] == [False]
    away = {**settings, "command": f'cp -r "$1" {tmp_path}/ && echo x >>{tmp_path}/times'}
    service.take_away(away)
    service.take_away(away)
    assert open_backup(tmp_path / NAME)
    assert (tmp_path / "times").read_text(encoding="utf-8") == "x\n"
    assert [one["taken"] for one in listing.backups(Path(settings["directory"]))] == [True]


def test_the_command_is_neither_among_the_shell_s_arguments_nor_in_its_children_s_variables(
    settings: dict[str, Any], capfd: pytest.CaptureFixture[str]
) -> None:
    service.back_up(settings, NIGHT)
    service.take_away({**settings, "command": "ps -ww -o args= -p $$; env; echo done # s3cr3t"})
    said = capfd.readouterr().out
    assert "done" in said and "s3cr3t" not in said
