"""Every kind of target gets the message; one that refuses or hangs is tried three times and stops nothing."""

from __future__ import annotations

import base64
import email
import email.policy
import http.server
import json
import socket
import socketserver
import ssl
import threading
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from urllib.parse import quote

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import delivery, targets
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.dead_mans_switch import Switch
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.delivery import Courier
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.findings import Alert, News
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.message import (
    Message,
    message,
    trial_message,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority

from tests.support.wait import wait_until

WORKER = Alert("celery/no_answer", "w", "`w` does nothing", "./inv fix w", 0.0, 0.0, stalled="w")
TEXT = "web1: `w` does nothing, since 00:00 UTC on 01 January\n  ./inv fix w"


class Web(http.server.ThreadingHTTPServer):
    """Keeps what it was sent; answers `status`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Request)
        self.got: list[tuple[str, bytes]] = []
        self.status = 200
        self.login: str | None = None

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.server_port}"


class Request(http.server.BaseHTTPRequestHandler):
    server: Web

    def do_POST(self) -> None:
        self.server.got.append((self.path, self.rfile.read(int(self.headers.get("Content-Length", 0)))))
        self.server.login = self.headers.get("Authorization")
        self.send_response(200 if self.path == "/moved" else self.server.status)
        self.send_header("Location", "/moved")
        self.end_headers()

    do_GET = do_POST

    def log_message(self, format: str, *arguments: object) -> None: ...


class Mail(socketserver.ThreadingTCPServer):
    """Keeps mails and the passwords that it was given; takes only `password`, and offers no TLS.

    Like Gmail it refuses a mail without `Date` or `Message-ID`, and it does not offer 8BITMIME.
    """

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), MailSession)
        self.got: list[str] = []
        self.heard: list[str] = []
        self.password = ""
        self.mechanism = b"PLAIN"

    def target(self, login: str = "") -> str:
        return f"mailto:ops@example.org?via=smtp://{login}127.0.0.1:{self.server_address[1]}"


class MailSession(socketserver.StreamRequestHandler):
    server: Mail

    def handle(self) -> None:
        self.wfile.write(b"220 here\r\n")
        while words := self.rfile.readline().split():
            verb = words[0].upper()
            offer = b"250-here\r\n250 AUTH " + self.server.mechanism
            answer = {b"EHLO": offer, b"QUIT": b"221 bye"}.get(verb, b"250 fine")
            if verb == b"AUTH":
                self.server.heard.append(self.password(words[1:]))
                answer = b"235 fine" if self.server.heard[-1] == self.server.password else b"535 no"
            if verb == b"DATA":
                self.wfile.write(b"354 go on\r\n")
                data = b"".join(iter(self.rfile.readline, b".\r\n"))
                headers = email.message_from_bytes(data)
                if data.isascii() and headers["Date"] and headers["Message-ID"]:
                    self.server.got.append(data.decode())
                else:
                    answer = b"550 5.7.1 not RFC 5322 compliant"
            self.wfile.write(answer + b"\r\n")

    def password(self, words: list[bytes]) -> str:
        mechanism, *given = words
        while mechanism == b"LOGIN" and len(given) < 2:
            self.wfile.write(b"334 UGFzc3dvcmQ6\r\n")
            given.append(self.rfile.readline())
        return base64.b64decode(given[-1]).decode().split("\0")[-1]


@pytest.fixture
def mail() -> Iterator[Mail]:
    with Mail() as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def web() -> Iterator[Web]:
    with Web() as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def news() -> Message:
    return message(News(new=(WORKER,)), "local", "web1", {})


def test_a_web_address_gets_a_document(web: Web, news: Message) -> None:
    targets.send(f"{web.url}/hook?key=1", news)
    ((path, body),) = web.got
    document = json.loads(body)
    assert (path, document["text"], document["host"]) == ("/hook?key=1", TEXT, "web1")
    (found,) = document["findings"]
    assert (found["state"], found["slug"], found["command"]) == ("new", "celery/no_answer", "./inv fix w")


def test_an_address_without_tls_loads_no_cas(web, news, monkeypatch) -> None:
    loaded = []
    monkeypatch.setattr(ssl.SSLContext, "load_default_certs", lambda *given: loaded.append(given))
    targets.send(web.url, news)
    assert (len(web.got), loaded) == (1, [])


def test_an_address_with_tls_needs_a_ca_of_the_system(news, tmp_path, monkeypatch) -> None:
    ca, context = authority.new_ca(), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    pair = authority.issue(ca, "web1", ["127.0.0.1"])
    (tmp_path / "server.pem").write_text(pair.certificate + pair.key)
    (tmp_path / "ca.crt").write_text(ca.certificate)
    context.load_cert_chain(tmp_path / "server.pem")
    with Web() as web:
        web.socket = context.wrap_socket(web.socket, server_side=True)
        threading.Thread(target=web.serve_forever, args=(0.01,), daemon=True).start()
        url = web.url.replace("http:", "https:")
        with pytest.raises(targets.NotSent, match="CERTIFICATE_VERIFY_FAILED"):
            targets.send(url, news)
        monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "ca.crt"))
        targets.send(url, news)
        web.shutdown()
    assert len(web.got) == 1


def test_slack_gets_its_own_form(web: Web, news: Message) -> None:
    targets.send(f"slack:{web.url}/services/x", news)
    assert [json.loads(body) for _, body in web.got] == [{"text": TEXT}]


def test_a_mac_sends_mail_without_a_lookup_of_its_own_name(mail: Mail, news: Message, monkeypatch) -> None:
    monkeypatch.setattr(f"{targets.__package__}.mail.is_darwin", lambda: True)
    monkeypatch.delattr(socket, "getfqdn")
    targets.send(mail.target(), news)
    assert len(mail.got) == 1


def test_mail_has_a_subject_and_the_text(mail: Mail, news: Message) -> None:
    targets.send(mail.target() + "&from=alerts+shop%40example.org", news)
    (text,) = mail.got
    assert "Subject: w does nothing (web1, local)" in text and "To: ops@example.org" in text
    assert "From: alerts+shop@example.org" in text and "./inv fix w" in text


@pytest.mark.parametrize(
    ("written", "password"),
    [
        ("BKq7%2Fxyz9", "BKq7/xyz9"),
        ("a%23b%3Fc%40d%26e%3D", "a#b?c@d&e="),
        ("a+b/c#d?e@f&g:[==", "a+b/c#d?e@f&g:[=="),
        ("a%252Fb", "a%2Fb"),
    ],
)
def test_a_mail_password_arrives_as_it_is_meant(
    mail: Mail, news: Message, written: str, password: str
) -> None:
    mail.password = password
    targets.send(mail.target(f"me@example.org:{written}@") + "&from=me@example.org", news)
    assert len(mail.got) == 1


@pytest.mark.parametrize("mechanism", [b"PLAIN", b"LOGIN"])
def test_a_password_may_have_any_letter(mail: Mail, news: Message, mechanism: bytes) -> None:
    mail.password, mail.mechanism = "größe€", mechanism
    with pytest.raises(targets.NotSent, match="535"):
        targets.send(mail.target("me:grüße@"), news)
    targets.send(mail.target(f"me:{quote(mail.password)}@"), news)
    assert len(mail.got) == 1


def test_mail_comes_from_the_address_that_logs_in_and_keeps_any_text(mail: Mail) -> None:
    mail.password, text = "secret", f"`größe.prüfen` fails: {'x' * 2000}"
    targets.send(mail.target("me@example.org:secret@"), Message("größe", text, {"host": "web1"}))
    got = email.message_from_string(mail.got[0], policy=email.policy.default)
    assert (got["From"], got["Subject"], got.get_content().strip()) == ("me@example.org", "größe", text)
    assert got["Message-ID"].endswith("@example.org>")


@pytest.mark.parametrize("status", [301, 302, 303, 307, 308])
def test_a_redirect_is_no_delivery(web: Web, news: Message, status: int) -> None:
    web.status = status
    with pytest.raises(targets.NotSent, match=f"{status}, a redirect"):
        targets.send(f"{web.url}/hook", news)
    assert [path for path, _ in web.got] == ["/hook"]


def test_a_server_that_is_quoted_as_a_whole_is_reached(mail: Mail, news: Message) -> None:
    mail.password = "a/b"
    address, _, server = mail.target("me:a%2Fb@").partition("=")
    targets.send(f"{address}={quote(server, safe='')}", news)
    assert mail.heard == ["a/b"] and mail.got


def test_no_password_goes_to_another_host_in_clear(
    mail: Mail, news: Message, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(f"{targets.__package__}.mail.THIS_HOST", ())
    mail.password = "secret"
    with pytest.raises(targets.NotSent, match="offers no TLS"):
        targets.send(mail.target("me:secret@"), news)
    assert mail.heard == []
    targets.send(mail.target(), news)
    targets.send(mail.target("me:secret@") + "&tls=optional", news)
    assert len(mail.got) == 2


@pytest.mark.parametrize(
    "target",
    [
        "mailto:ops@example.org?via=smtp://me:secret",
        "mailto:ops@example.org?via=smtp://me:secret&a=b@127.0.0.1",
        "http://me:secret/more@127.0.0.1/",
    ],
)
def test_an_address_that_cannot_be_read_is_not_printed(target: str, news: Message) -> None:
    with pytest.raises(targets.NotSent, match="address cannot be used") as caught:
        targets.send(target, news)
    assert "secret" not in str(caught.value)


def test_the_login_in_a_web_address_is_used(web: Web, news: Message) -> None:
    targets.send(web.url.replace("//", "//me:a%2Fb@") + "/hook", news)
    assert web.login == "Basic " + base64.b64encode(b"me:a/b").decode()


def test_apprise_gets_its_address_in_a_file(
    news: Message, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    program = tmp_path / "apprise"
    program.write_text(f'#!/bin/sh\necho "$@" >{tmp_path}/words\ncat "${{1#--config=}}" - >{tmp_path}/got\n')
    program.chmod(0o755)
    monkeypatch.setattr(targets, "APPRISE", (str(program),))
    targets.send("apprise:tgram://TOKEN/CHAT", news)
    assert "TOKEN" not in (tmp_path / "words").read_text()
    assert (tmp_path / "got").read_text() == f"tgram://TOKEN/CHAT\n{TEXT}"


def test_a_restart_is_told_in_place_of_the_command() -> None:
    told = message(News(new=(WORKER,)), "local", "web1", {"w": "the watcher is restarting it"})
    assert (
        told.text.endswith("\n  the watcher is restarting it") and told.document["findings"][0]["restarted"]
    )


def test_one_that_refuses_is_tried_three_times(
    web: Web, news: Message, monkeypatch: pytest.MonkeyPatch
) -> None:
    waits: list[float] = []
    web.status = 503
    monkeypatch.setattr(delivery, "time", SimpleNamespace(sleep=waits.append))
    assert delivery.deliver(f"{web.url}/", news) == "it answers 503"
    assert len(web.got) == 3 and len(waits) == 2


def test_one_that_hangs_has_a_deadline(news: Message, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(targets, "DEADLINE", 0.1)
    monkeypatch.setattr(delivery, "PAUSE", 0)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        fault = delivery.deliver(f"http://127.0.0.1:{silent.getsockname()[1]}/", news)
    assert "timed out" in fault


def test_a_hanging_target_does_not_delay_another(
    web: Web, news: Message, monkeypatch: pytest.MonkeyPatch
) -> None:
    ended, reports, send = threading.Event(), [], targets.send

    def hang(target: str, one: Message) -> None:
        if target == "https://one":
            ended.wait(10)
        send(web.url, one)

    monkeypatch.setattr(targets, "send", hang)
    couriers = [
        Courier(target, lambda *report: reports.append(report)) for target in ("https://one", web.url)
    ]
    for one in couriers:
        one.take(news)
    wait_until(lambda: reports == [(web.url, "")], 5, "the other one is told")
    ended.set()


@pytest.mark.parametrize(
    ("target", "shown"),
    [
        ("https://me:secret@example.org/secret?key=secret", "https://example.org"),
        ("slack:https://hooks.slack.com/services/secret", "slack:hooks.slack.com"),
        ("mailto:ops@example.org?via=smtp://me:secret@example.org", "mailto:ops@example.org"),
        ("apprise:tgram://secret/secret", "apprise:tgram"),
    ],
)
def test_people_see_no_secret(target: str, shown: str) -> None:
    assert targets.without_secrets(target) == shown


def test_the_test_says_that_it_is_one() -> None:
    assert "nothing is wrong" in trial_message("local", "web1").text


def test_the_switch_is_called_each_minute_and_at_once_when_something_is_wrong() -> None:
    calls: list[Any] = []
    switch = Switch("https://example.org/id/", lambda url, body: calls.append((url[20:], body.decode())))
    for moment, wrong in ((100, ""), (115, ""), (160, ""), (175, "`w` hangs"), (190, "`w` hangs"), (205, "")):
        before = len(calls)
        switch.report(wrong, moment)
        if moment not in (115, 190):
            wait_until(lambda before=before: len(calls) > before, 5, f"a call at {moment}", every=0.01)
    assert calls == [("id", ""), ("id", ""), ("id/fail", "`w` hangs"), ("id", "")]


def test_the_switch_of_one_host_keeps_its_query(web: Web) -> None:
    Switch(f"{web.url}/key/web1?create=1").report("`w` hangs", 100)
    wait_until(lambda: web.got == [("/key/web1/fail?create=1", b"`w` hangs")], 5, "the failure is called")
