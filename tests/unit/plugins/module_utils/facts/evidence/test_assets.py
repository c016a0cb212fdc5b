"""A page that answers must also get its own style sheets and scripts."""

from __future__ import annotations

import shlex
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import assets, attempts
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service
from ansible_collections.rabbitry.stack.plugins.module_utils.services.site import Answer

PAGE = (200, "text/html", '<link rel="stylesheet" href="/static/css/site.css?v=1">')
STYLE = "/static/css/site.css?v=1"


@pytest.fixture
def served(monkeypatch):
    """The URL of a server, and its {path: (status, type, text)}; other paths get 404."""
    answers = {"/": PAGE}

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            status, kind, text = answers.get(self.path, (404, "text/html", "<p>"))
            self.send_response(status)
            self.send_header("Content-Type", kind)
            self.end_headers()
            self.wfile.write(text.encode())

    monkeypatch.setattr(assets.ports, "listeners", list)
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/", answers
        server.shutdown()


def test_only_style_sheets_and_scripts_of_the_same_site_count():
    html = """<link rel=icon href=/a.ico><img src=/a.png><script>1</script>
    <script src="//cdn.example/a.js"></script>
    <script src="https://shop.example:5173/a.js"></script><script src="http://["></script>
    <!-- <script src=/old.js></script> --><LINK REL="Stylesheet" href="a b.css#x"><base href="/v2/">
    <script src=app.js></script><script src="https://shop.example/v2/app.js"></script><![x"""
    assert assets.of_page(Answer("https://shop.example/en/", 200, html=html)) == [
        "/en/a%20b.css",
        "/v2/app.js",
    ]


@pytest.mark.parametrize(
    ("answer", "is_missing"),
    [
        ((200, "text/css", "p {}"), False),
        ((200, "text/html", "p {}"), False),
        ((401, "text/html", "<p>"), False),
        ((404, "text/html", "<p>"), True),
        ((500, "text/html", "<p>"), True),
        (PAGE, True),
    ],
)
def test_a_file_that_no_release_has_needs_a_build(served, tmp_path, answer, is_missing):
    url, answers = served
    answers[STYLE] = answer
    found = attempts.request_assets(url, ["shop.example"], Service(name="web", working_dir=str(tmp_path)))
    assert ("/static/css/site.css, which the release does not have" in found.fault) == is_missing
    assert found.command == (assets.BUILD if is_missing else "")


@pytest.mark.parametrize("has_proxy", [False, True])
def test_a_file_of_the_release_needs_a_proxy(served, tmp_path, monkeypatch, has_proxy):
    (tmp_path / "collected/css").mkdir(parents=True)
    (tmp_path / "collected/css/site.css").touch()
    monkeypatch.setattr(assets.ports, "listeners", lambda: [{"port": 443 if has_proxy else 22}])
    found = attempts.request_assets(served[0], [""], Service(name="web", working_dir=str(tmp_path)))
    assert bool(found.fault) != has_proxy
    assert has_proxy or f"serve {tmp_path}/collected " in found.command


@pytest.mark.parametrize("settings", ["", "shop.settings"])
def test_a_failing_page_of_django_gets_the_command_that_shows_its_error(served, tmp_path, settings):
    url, answers = served
    answers["/"] = (500, "text/html", "")
    (tmp_path / "env").write_text(f"DJANGO_SETTINGS_MODULE={settings}\n")
    found = attempts.request(
        url, ["shop.example"], service=Service(name="web", environment_file=f"{tmp_path}/env")
    )
    words = shlex.split(found.command, comments=True)
    assert any('get("/", HTTP_HOST="shop.example"' in word for word in words) == bool(settings)
