"""A site with production settings is asked as its proxy would ask it."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.writes import allowed_domain
from ansible_collections.rabbitry.stack.plugins.module_utils.services import readiness
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Ready, Service

DOMAIN = "shop.example.org"
MOVED = {
    "/always-https": f"https://{DOMAIN}/always-https",
    "/single-sign-on": "https://login.invalid/",
    "/private": "/login?next=private",
    "/to-broken": f"https://{DOMAIN}/broken",
    "/loop": "/loop",
}


class Site(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        is_secure = self.headers["X-Forwarded-Proto"] == "https"
        target = MOVED.get(self.path) if is_secure else f"https://{DOMAIN}{self.path}"
        status = 302 if target else 500 if self.path == "/broken" else 200
        self.send_response(status if self.headers["Host"] == DOMAIN else 400)
        if target:
            self.send_header("Location", target)
        self.end_headers()
        self.wfile.write(b"<title>Out of\n\x1b order</title>")

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture(scope="module")
def url() -> Iterator[str]:
    with HTTPServer(("127.0.0.1", 0), Site) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize(
    ("page", "fault", "note"),
    [
        ("/", "", ""),
        ("/private", "", ""),
        ("/always-https", "", f"answers 302 Found to https://{DOMAIN}/always-https when asked"),
        ("/single-sign-on", "", "to https://login.invalid/ when asked"),
        (
            "/to-broken",
            f"500 Internal Server Error (`Out of  order`) when asked for https://{DOMAIN}/broken",
            "",
        ),
        ("/loop", "302 Found, 5 times in a row,", ""),
    ],
)
def test_what_it_answers_is_said(url: str, page: str, fault: str, note: str) -> None:
    service = Service(name="web", ready=Ready(http=url + page, domain=DOMAIN))
    for said, expected in (
        (readiness.why_not_ready(service.ready), fault),
        (readiness.redirect_warning(service), note),
    ):
        assert expected in said and bool(said) == bool(expected)


def test_the_name_is_that_which_a_release_allows(url: str, tmp_path: Path) -> None:
    ready, current = Ready(http=f"{url}/", domain="*"), tmp_path / "current"
    assert "answers 400 Bad Request" in readiness.why_not_ready(ready, str(current))
    assert "`domain`" in readiness.why_not_ready(ready, str(current))
    for name, domain in (("old", "former.example.org"), ("new", DOMAIN)):
        (tmp_path / "releases" / name).mkdir(parents=True)
        (tmp_path / "releases" / name / ".rabbitry.json").write_text(json.dumps({"domain": domain}))
    current.symlink_to("releases/old")
    assert readiness.why_not_ready(ready, str(current)) == ""


@pytest.mark.parametrize(
    ("allowed", "domain"),
    [(["*"], ""), (["localhost", "127.0.0.1", f".{DOMAIN}"], DOMAIN), (["", "web"], "web"), (["a\nb"], "")],
)
def test_a_name_of_allowed_hosts(allowed: list[str], domain: str) -> None:
    assert allowed_domain(allowed) == domain
