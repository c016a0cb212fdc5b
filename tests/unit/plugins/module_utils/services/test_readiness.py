"""Waiting for readiness: what counts as ready, and what is said when it never comes."""

from __future__ import annotations

import http.server
import json
import os
import socket
import socketserver
import tempfile
import threading
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services import readiness
from ansible_collections.rabbitry.stack.plugins.module_utils.services.control import State
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Ready, Service

from tests.unit.shared.hosts.fake_supervisor import FakeSupervisor


@pytest.fixture
def hand(tmp_path: Path) -> FakeSupervisor:
    return FakeSupervisor(tmp_path)


def service(ready: dict[str, Any] | None = None, **change: Any) -> Service:
    return Service.from_vars(
        {
            "name": "app",
            "command": ["/bin/x"],
            "user": "app",
            "ready": {"timeout": 5, **(ready or {})},
            **change,
        }
    )


def wait(
    hand: FakeSupervisor, one: Service, old_pid: int = 0
) -> tuple[list[str], list[readiness.ServiceFault]]:
    started = readiness.before_start(hand, [one], {"app": State(pid=old_pid)})
    ready, faults = readiness.wait(hand, [one], started)
    return list(ready), faults


def test_the_old_process_does_not_count_as_ready(hand: FakeSupervisor, tmp_path: Path) -> None:
    sign = tmp_path / "ready"
    sign.touch()
    looks = 0

    def look() -> None:
        nonlocal looks
        looks += 1
        hand.set("app", state="running", pid=1 if looks < 4 else 2)

    hand.on_look = look
    assert wait(hand, service({"file": str(sign)}), old_pid=1) == (["app"], [])
    assert looks == 4


def test_the_supervisor_is_hardly_asked_while_a_check_fails(hand: FakeSupervisor) -> None:
    looks = []
    hand.on_look = lambda: looks.append(hand.set("app", state="running", pid=1))
    _, (fault,) = wait(hand, service({"tcp": "127.0.0.1:1", "timeout": 0.6}))
    assert "nothing answers" in fault.message
    assert len(looks) <= 4


def test_the_supervisor_is_asked_less_often_while_an_old_process_ends_its_tasks() -> None:
    assert readiness._pause(0) == readiness.POLL
    assert readiness._pause(60) == readiness.ASK


def test_a_crash_loop_is_named_early_with_its_log(hand: FakeSupervisor) -> None:
    def look() -> None:
        crashes = hand.known["app"].restarts if "app" in hand.known else 7
        hand.set(
            "app", state="crashing", restarts=crashes + 1, reason="exit status 3" if crashes == 8 else ""
        )

    hand.on_look = look
    _, (fault,) = wait(hand, service({"timeout": 60}))
    host = socket.gethostname()
    assert fault.message == (
        f"service `app` on {host} keeps crashing (2 times in a row): exit status 3; its log says: "
        "ValueError: no such broker"
    )
    assert fault.hint == "tail app.log" and "ValueError: no such broker" in fault.log


@pytest.mark.parametrize(
    ("state", "words"),
    [
        (
            {"state": "failed", "reason": "killed by signal 9"},
            "has exited and will not be restarted: killed by",
        ),
        ({"state": "missing"}, "is not known to the supervisor"),
        ({"state": "stopped"}, "is not ready after 0.2 s: it is stopped"),
        ({"state": "starting", "pid": 7}, "is not ready after 0.2 s: it is starting"),
        (
            {"state": "running", "pid": 7, "since": 1},
            "is not ready after 0.2 s: nothing answers at 127.0.0.1:1",
        ),
    ],
)
def test_what_is_wrong_is_said_in_one_sentence(
    hand: FakeSupervisor, state: dict[str, Any], words: str
) -> None:
    hand.set("app", **state)
    ready, (fault,) = wait(hand, service({"tcp": "127.0.0.1:1", "timeout": 0.2}))
    assert not ready and words in fault.message


@pytest.mark.parametrize(
    ("pid", "since", "ready"),
    [
        pytest.param(7, 0, [], id="the process ended after the supervisor had answered"),
        pytest.param(7, 1, ["app"], id="the process is old"),
        pytest.param(0, 0, ["app"], id="the unit is active without a main process"),
    ],
)
def test_a_service_without_a_check_is_ready_unless_its_process_is_gone(hand, pid, since, ready) -> None:
    hand.set("app", state="running", pid=pid, since=since)
    assert wait(hand, service({"timeout": 0.01}))[0] == ready


def test_one_service_that_fails_does_not_hide_another(hand: FakeSupervisor) -> None:
    hand.set("app", state="failed")
    hand.set("two", state="running", pid=9, since=time.time() - 60)
    ready, faults = readiness.wait(hand, [service(), service(name="two")], {})
    assert list(ready) == ["two"] and [fault.service for fault in faults] == ["app"]


def test_the_log_begins_where_this_start_began(hand: FakeSupervisor, tmp_path: Path) -> None:
    own = tmp_path / "own.log"
    own.write_text("of the last run\n")
    hand.log = lambda *_: []  # type: ignore[method-assign]
    one = service(log_files=[str(own)])
    places = readiness.before_start(hand, [one], {"app": State()})
    with own.open("a") as file:
        file.write("error: of this run\n")
    hand.set("app", state="failed")
    _, (fault,) = readiness.wait(hand, [one], places)
    assert fault.log == (
        "error: of this run",
        "not tried: the permissions of `app`, since this host has no such account",
    )


@pytest.fixture
def web() -> Iterator[str]:
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(401)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()
        thread.join()


@pytest.fixture
def short_folder() -> Iterator[str]:
    """On a Mac, `tmp_path` is too long for the path of a socket."""
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:
        yield folder


def test_a_page_at_a_unix_socket(short_folder: str) -> None:
    asked = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.append((self.path, self.headers["Host"]))
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    url = f"http://unix:{short_folder}/socket:/healthz?a=1"
    assert "does not answer (No such file or directory)" in readiness.why_not_ready(Ready(http=url)).replace(
        "[Errno 2] ", ""
    )
    with socketserver.UnixStreamServer(f"{short_folder}/socket", Handler) as server:
        thread = threading.Thread(target=server.handle_request)
        thread.start()
        assert readiness.why_not_ready(Ready(http=url)) == ""
        thread.join()
    assert asked == [("/healthz?a=1", "localhost")]


def test_signs_of_readiness(web: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("http_proxy", "http://127.0.0.1:1")
    assert readiness.why_not_ready(Ready()) == ""
    assert readiness.why_not_ready(Ready(tcp=web)) == ""
    assert readiness.why_not_ready(Ready(http=f"http://{web}/", status=401)) == ""
    assert readiness.why_not_ready(Ready(http=f"http://{web}/")) == f"http://{web}/ answers 401, not 200"
    assert "does not answer" in readiness.why_not_ready(Ready(http="http://127.0.0.1:1/"))
    sign = tmp_path / "ready"
    assert readiness.why_not_ready(Ready(file=str(sign))) == f"`{sign}` is not there yet"
    sign.touch()
    assert readiness.why_not_ready(Ready(file=str(sign))) == ""


@pytest.mark.parametrize(
    ("touched", "said"),
    [
        # Seconds ago; the file was written 100 s ago.
        (1, ""),
        (45, "was not touched for 45 s"),
        # Who only writes it once says nothing by its age.
        (100, ""),
    ],
)
def test_who_stops_touching_its_file_does_not_work_any_more(tmp_path: Path, touched: int, said: str) -> None:
    path = tmp_path / "ready"
    path.write_text(json.dumps({"pid": 1, "time": time.time() - 100}))
    os.utime(path, (time.time() - touched,) * 2)
    found = readiness.hanging(service({"file": str(path)}))
    assert found == (said and f"`{path}` {said}")
    assert readiness.hanging(service({"file": str(path)}, fresh=60)) == ""
    assert readiness.hanging(service({"file": str(tmp_path / "none")})) == ""
    assert readiness.hanging(service()) == ""


def test_a_slow_import_gives_a_service_more_time(hand, tmp_path) -> None:
    (tmp_path / ".rabbitry.json").write_text('{"import_seconds": 0.1}')
    hand.set("app", state="starting", pid=7)
    _, (fault,) = wait(hand, replace(service({"timeout": 0.2}), working_dir=str(tmp_path)))
    assert "is not ready after 1 s" in fault.message
