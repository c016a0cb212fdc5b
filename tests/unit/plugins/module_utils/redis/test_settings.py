"""Declared settings against what Redis 7.0 and 8.0 say of themselves."""

from __future__ import annotations

import ssl
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import client, settings
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.client import NotReady, Refused, Reply
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.settings import (
    Difference,
    Different,
    Server,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority

from tests.unit.shared.servers.tls_server import serving

TEXT = """\
# Written by Rabbitry; changes made here are overwritten.
include /etc/redis/access.conf
bind 127.0.0.1 -::1
dir "/srv/with blank"
save 3600 1
save 300 100

maxmemory 512mb
logfile ""
Slowlog-Max-Len 64
slowlog-max-len 128
rename-command KEYS ""
"""
DECLARED = settings.parse(TEXT)
LIVE = {
    "bind": "127.0.0.1 -::1",
    "dir": "/srv/with blank",
    "save": "3600 1 300 100",
    "maxmemory": str(512 * 2**20),
    "logfile": "",
    "slowlog-max-len": "128",
    "port": "6379",
}


def test_the_last_line_of_a_name_counts_and_saves_add_up() -> None:
    assert DECLARED == {
        "bind": ["127.0.0.1", "-::1"],
        "dir": ["/srv/with blank"],
        "save": ["3600", "1", "300", "100"],
        "maxmemory": ["512mb"],
        "logfile": [],
        "slowlog-max-len": ["128"],
    }
    assert settings.parse('save 1 1\nsave ""\n') == {"save": []}


def test_what_is_as_declared_is_no_difference() -> None:
    assert settings.differences(DECLARED, LIVE) == []


def test_a_difference_is_readable_and_only_of_what_is_declared() -> None:
    live = {**LIVE, "maxmemory": "1048576", "save": "", "timeout": "5"}
    found = settings.differences(DECLARED, live)
    assert settings.as_diff(found) == {
        "before": "save\nmaxmemory 1048576\n",
        "after": "save 3600 1 300 100\nmaxmemory 512mb\n",
    }


@pytest.mark.parametrize(
    ("name", "declared", "live", "same"),
    [
        ("maxmemory", "1gb", "1073741824", True),
        ("maxmemory", "1G", "1000000000", True),
        ("maxmemory", "1gb", "1000000000", False),
        ("appendfsync", "EverySec", "everysec", True),
        ("notify-keyspace-events", "KEx", "xKE", True),
        ("notify-keyspace-events", "KE", "xKE", False),
        ("dir", "/srv/Redis", "/srv/redis", False),
        (
            "client-output-buffer-limit",
            "replica 128mb 32mb 60",
            "normal 0 0 0 slave 134217728 33554432 60 pubsub 33554432 8388608 60",
            True,
        ),
        ("client-output-buffer-limit", "replica 1 1 60", "normal 0 0 0 slave 2 1 60", False),
    ],
)
def test_two_spellings_of_one_value_are_the_same(name: str, declared: str, live: str, same: bool) -> None:
    assert settings.is_same_value(name, declared.split(), live.split()) is same


class Fake:
    """A Redis in memory; `fixed` are settings that only a restart changes."""

    # What Valkey names beside it of a user who may do everything.
    more = ""
    # What it shows to TLS clients, as DER.
    certificate = b""

    def __init__(self, live: dict[str, str], users: Sequence[str] = (), fixed: Sequence[str] = ()) -> None:
        self.live, self.fixed, self.restarts, self.login = dict(live), fixed, 0, True
        self.looking = True
        # The password that alone lets in as long as `login` is false, "" for none.
        self.knows = ""
        self.started_with = dict(LIVE)
        self.users = [self.rules(), *users]
        self.set: list[tuple[str, ...]] = []

    def rules(self, more: str = "") -> str:
        return " ".join(["user default", *settings.access("x"), "sanitize-payload", self.more, more])

    def restart(self) -> None:
        self.restarts += 1
        self.live, self.login, self.users = dict(self.started_with), True, [self.rules()]
        self.looking = True

    def open(self, host: str, port: int, password: str, *_: object) -> Fake:
        if not self.login and password != (self.knows or None):
            raise Refused("Redis answers `WRONGPASS`", "WRONGPASS")
        return self

    def __enter__(self) -> Fake:
        return self

    def __exit__(self, *_: object) -> None: ...

    def pairs(self, *words: str) -> dict[str, str]:
        assert words == ("CONFIG", "GET", "*")
        if not self.looking:
            raise Refused("Redis answers `NOPERM`", "NOPERM")
        return dict(self.live)

    def call(self, *words: str) -> Reply:
        if words == ("ACL", "LIST"):
            return list(self.users)
        if words == ("ACL", "WHOAMI"):
            return "default"
        self.set.append(words)
        if words[2:3] == ("tls-cert-file",):
            self.certificate = ssl.PEM_cert_to_DER_cert(Path(words[3]).read_text())
        if words[:3] == ("ACL", "SETUSER", "default"):
            # Without `reset` a password is added to those that are good.
            kept = "" if "reset" in words else settings.fingerprint(self.knows)
            self.users[0], self.login = self.rules(kept), True
            return "OK"
        if words[2] in self.fixed:
            raise Refused("Redis answers `ERR can't set immutable config`", "ERR")
        self.live[words[2]] = str(512 * 2**20) if words[3] == "512mb" else words[3]
        return "OK"


def serve(monkeypatch: pytest.MonkeyPatch, fake: Fake, **more: Any) -> Server:
    for name in ("wait", "Session"):
        monkeypatch.setattr(settings, name, fake.open)
    place: dict[str, Any] = {"host": "127.0.0.1", "port": 6379, "timeout": 1, "restart": fake.restart}
    return Server(password="x", declared=DECLARED, **place, **more)


def test_a_server_as_declared_is_left_alone(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake(LIVE, users=["user bob on nopass"])
    outcome = serve(monkeypatch, fake).converge()
    assert (outcome.changes, outcome.restarted, fake.set) == ([], False, [])
    assert outcome.undeclared == ["user `bob`"]


class Valkey(Fake):
    """Version 9.1, which has rights for each database."""

    more = "alldbs"


def test_valkey_as_declared_is_left_alone(monkeypatch: pytest.MonkeyPatch) -> None:
    valkey = Valkey(LIVE)
    assert serve(monkeypatch, valkey).converge() == settings.Outcome()
    valkey.users = [valkey.rules().replace("alldbs", "db=0")]
    assert serve(monkeypatch, valkey).converge().changes == [settings.ACCESS]
    assert (valkey.restarts, valkey.users) == (0, [valkey.rules()])


def test_what_can_be_set_is_set_without_a_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake({**LIVE, "maxmemory": "1", "save": ""})
    outcome = serve(monkeypatch, fake).converge()
    assert [one.name for one in outcome.changes] == ["save", "maxmemory"]
    assert (fake.restarts, fake.live) == (0, LIVE)


def test_what_cannot_is_brought_by_a_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake({**LIVE, "slowlog-max-len": "1"}, fixed=["slowlog-max-len"])
    outcome = serve(monkeypatch, fake).converge()
    assert (outcome.restarted, fake.restarts, fake.live) == (True, 1, LIVE)


def test_a_refused_login_is_brought_back_by_a_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake(LIVE)
    fake.login = False
    server = serve(monkeypatch, fake)
    assert server.predict().changes == [settings.LOGIN]
    assert server.converge().changes == [settings.LOGIN]
    assert fake.restarts == 1


def test_a_refused_certificate_is_replaced_by_a_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    """Redis was started with a file that was wrong then, and no client can tell it anything."""
    fake = Fake(LIVE)
    server = serve(monkeypatch, fake)

    def refuse(*words: Any) -> Fake:
        if not fake.restarts:
            raise Refused("the certificate of Redis is refused", client.CERTIFICATE)
        return fake.open(*words)

    for name in ("wait", "Session"):
        monkeypatch.setattr(settings, name, refuse)
    assert server.predict() == settings.Outcome([settings.CERTIFICATE], restarted=True)
    assert server.converge() == settings.Outcome([settings.CERTIFICATE], restarted=True)
    assert server.converge() == settings.Outcome()


def test_a_new_password_is_let_in_by_the_former_one_beside_it(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake(LIVE)
    fake.login, fake.knows = False, "old"
    server = serve(monkeypatch, fake, former="old", keep_former=True)
    assert server.predict() == settings.Outcome([settings.LOGIN])
    assert server.converge() == settings.Outcome([settings.LOGIN])
    assert (fake.restarts, fake.users) == (0, [fake.rules(settings.fingerprint("old"))])
    assert server.converge() == settings.Outcome()


def test_a_password_that_was_changed_by_hand_is_predicted_to_take_a_restart(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    fake = Fake(LIVE)
    fake.login = False
    for former in ("", "x"):
        assert serve(monkeypatch, fake, former=former).predict().restarted


def test_the_former_password_goes_when_it_is_not_to_be_kept(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake(LIVE)
    fake.users = [fake.rules(settings.fingerprint("old"))]
    assert serve(monkeypatch, fake, former="old").converge().changes == [settings.ACCESS]
    assert (fake.restarts, fake.users) == (0, [fake.rules()])


def test_both_happen_in_one_go_and_another_rule_goes_as_well(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake(LIVE)
    fake.login, fake.knows = False, "old"
    changes = serve(monkeypatch, fake, former="old").converge().changes
    assert (changes, fake.users) == ([settings.LOGIN, settings.ACCESS], [fake.rules()])
    fake.users = [fake.rules("nopass")]
    kept = serve(monkeypatch, fake, former="old", keep_former=True)
    assert (kept.converge().changes, fake.users) == ([settings.ACCESS], [fake.rules()])
    assert fake.restarts == 0


def test_a_former_password_that_is_none_leads_to_the_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake(LIVE)
    fake.login, fake.knows = False, "older"
    outcome = serve(monkeypatch, fake, former="old", keep_former=True).converge()
    assert (outcome.changes, outcome.restarted, fake.restarts) == ([settings.LOGIN], True, 1)


def test_a_user_who_may_not_look_is_brought_back_by_a_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake(LIVE)
    fake.looking = False
    server = serve(monkeypatch, fake)
    assert server.predict().changes == [settings.LOGIN]
    assert server.converge().changes == [settings.LOGIN]
    assert fake.restarts == 1


def test_a_server_that_is_only_busy_is_not_restarted(monkeypatch: pytest.MonkeyPatch) -> None:
    def full(*_: object) -> None:
        raise Refused("Redis answers `ERR max number of clients reached`", "ERR")

    fake = Fake(LIVE)
    server = serve(monkeypatch, fake)
    monkeypatch.setattr(settings, "wait", full)
    with pytest.raises(Refused, match="max number of clients"):
        server.converge()
    assert fake.restarts == 0


@pytest.mark.parametrize("rules", ["nopass", "#" + "0" * 64, "-@dangerous"])
def test_other_rules_of_the_user_are_taken_back(monkeypatch: pytest.MonkeyPatch, rules: str) -> None:
    fake = Fake(LIVE)
    fake.users[0] = fake.rules(rules)
    outcome = serve(monkeypatch, fake).converge()
    assert (outcome.changes, fake.restarts) == ([settings.ACCESS], 0)
    assert fake.users == [fake.rules()]


def test_another_place_to_write_to_is_refused_and_predicted(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake({**LIVE, "dir": "/root/.ssh"})
    server = serve(monkeypatch, fake)
    assert server.predict().changes == [Difference("dir", "/root/.ssh", "/srv/with blank")]
    with pytest.raises(Different, match=r"has `dir /root/\.ssh` instead of `/srv/with blank`"):
        server.converge()
    assert (fake.restarts, fake.set) == (0, [])


def test_what_stays_otherwise_after_a_restart_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake({**LIVE, "slowlog-max-len": "1"}, fixed=["slowlog-max-len"])
    fake.started_with["slowlog-max-len"] = "1"
    with pytest.raises(
        Different, match="has `slowlog-max-len 1` even after a restart, but the inventory declares `128`"
    ):
        serve(monkeypatch, fake).converge()


def test_nothing_is_predicted_of_a_server_that_is_not_there(monkeypatch: pytest.MonkeyPatch) -> None:
    def nothing(*_: object) -> None:
        raise NotReady("no answer")

    monkeypatch.setattr(settings, "Session", nothing)
    server = Server(host="h", port=1, password="x", declared=DECLARED, timeout=1, restart=lambda: None)
    assert server.predict().changes == []


def test_a_replica_s_login_at_its_master_is_kept_and_never_told(monkeypatch: pytest.MonkeyPatch) -> None:
    fake = Fake({**LIVE, "masterauth": "former"})
    server = serve(monkeypatch, fake, replicates=True)
    assert server.predict().changes == [settings.MASTER_LOGIN]
    outcome = server.converge()
    assert [(one.name, one.declared) for one in outcome.changes] == [("masterauth", "as declared")]
    assert fake.live["masterauth"] == "x" and fake.restarts == 0
    assert server.converge().changes == []
    assert serve(monkeypatch, Fake({**LIVE, "masterauth": "former"})).predict().changes == []


def test_a_renewed_certificate_is_taken_without_a_restart(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """Both files are named in one command: a certificate without its key is refused."""
    paths = {f"tls-{kind}-file": str(tmp_path / kind) for kind in ("cert", "key")}
    (tmp_path / "cert").write_text(ssl.DER_cert_to_PEM_cert(b"new"))
    monkeypatch.setattr(settings, "context_of", lambda *_: None)
    fake = Fake({**LIVE, **paths, "tls-port": "6379"})
    fake.certificate = b"old"
    server = serve(monkeypatch, fake)
    declared = {**DECLARED, **{name: [path] for name, path in paths.items()}, "tls-port": ["6379"]}
    server = replace(server, declared=declared)
    assert [one.name for one in server.predict().changes] == ["certificate"] and not fake.set
    outcome = server.converge()
    words = [word for pair in paths.items() for word in pair]
    assert fake.set == [("CONFIG", "SET", *words)] and not outcome.restarted
    assert server.converge().changes == []


def test_a_second_port_s_certificate_counts_as_well(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """With `stack_tls: both` the plain port is the one that is asked."""
    pair = authority.issue(authority.new_ca(), "db", [])
    (tmp_path / "declared").write_text(pair.certificate)
    with serving(pair, tmp_path) as port:
        declared = {**DECLARED, "tls-port": [str(port)], "tls-cert-file": [str(tmp_path / "declared")]}
        server = replace(serve(monkeypatch, Fake(LIVE)), declared=declared)
        assert server.predict().changes == []
        (tmp_path / "declared").write_text(authority.issue(authority.new_ca(), "db", []).certificate)
        assert server.predict().changes == [settings.CERTIFICATE]
