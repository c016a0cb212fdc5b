"""The trial uses an application's settings and addresses as its services will, and refuses what cannot."""

from __future__ import annotations

import socket
import socketserver
import sys
import threading
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import (
    DeploymentError,
    ServersNeededError,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import (
    import_check,
    trial_words,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.refusals import refuse_addresses
from ansible_collections.rabbitry.stack.plugins.module_utils.services.environment_file import environment_file

from tests.support.celery_faults.library import LIB

pytestmark = pytest.mark.ci

PASSWORD = "opensesame"
HEAD = """\
import os, redis
from celery import Celery
from celery.schedules import crontab
app = Celery("shop")
@app.task
def add(a, b): return a + b
"""


class Redis(socketserver.StreamRequestHandler):
    """Answers a client's first commands as a Redis with `requirepass` does."""

    def handle(self) -> None:
        is_in = False
        while line := self.rfile.readline():
            words = [self.rfile.readline().strip().decode() for _ in range(2 * int(line[1:]))][1::2]
            is_in = is_in or PASSWORD in words
            answers = {"HELLO": b"%1\r\n+proto\r\n:3", "PING": b"+PONG"}
            answer = answers.get(words[0], b"+OK") if is_in else b"-NOAUTH Authentication required."
            self.wfile.write(answer + b"\r\n")


@pytest.fixture(scope="module")
def running():
    """The port of a Redis."""
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Redis) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server.server_address[1]
        server.shutdown()


@pytest.fixture(scope="module")
def closed():
    """A port that refuses connections."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield reserved.getsockname()[1]


def tried(release: Path, code: str, port: int, *, has_beat=True, is_before_servers=False, **more: str):
    """The trial of an application on a stack whose Redis, which is also the broker, has this port."""
    url = f"redis://:{PASSWORD}@127.0.0.1:{port}/0"
    variables = {"PYTHONPATH": LIB, "CELERY_BROKER_URL": url, "CELERY_RESULT_BACKEND": url, **more}
    (release / "shop.py").write_text(HEAD + code)
    (release / "env").write_text(environment_file(variables))
    words = trial_words(["prefork"], has_beat=has_beat, is_before_servers=is_before_servers)
    imported = import_check("shop", release, Path(sys.executable), "", str(release / "env"), words)
    refuse_addresses("shop", imported.addresses)
    return imported


def test_each_setting_that_cannot_start_is_refused_by_its_name_and_line(tmp_path, closed):
    settings = {
        "timezone": "'Europe/Berln'",
        "task_serializer": "'jsno'",
        "accept_content": "['json', 'pikle']",
        "task_compression": "'zipp'",
        "broker_use_ssl": "{'cert_reqs': 0}",
        "task_routes": "['gone.Router']",
        "worker_log_format": "'%(message'",
        "task_default_rate_limit": "'10/minute'",
        "beat_scheduler": "'no_such.Scheduler'",
    }
    code = "".join(f"app.conf.{name} = {value}\n" for name, value in settings.items())
    with pytest.raises(DeploymentError) as raised:
        tried(tmp_path, code, closed)
    named = [fault["message"].partition(": ")[0] for fault in raised.value.result["faults"]]
    assert named == [
        f"`shop` cannot start with its setting `{name}` (shop.py:{line})"
        for line, name in enumerate(settings, 7)
    ]


@pytest.mark.parametrize("schedule", ["'0 3 * * *'", "60, 'arguments': [1, 2]"])
def test_a_schedule_that_ends_beat_is_refused_where_beat_runs(tmp_path, closed, schedule):
    code = f"app.conf.beat_schedule = {{'night': {{'task': 'shop.add', 'schedule': {schedule}}}}}"
    with pytest.raises(DeploymentError, match=r"`beat_schedule` \(shop.py:7\): its entry `night`"):
        tried(tmp_path, code, closed)
    assert "shop.add" in tried(tmp_path, code, closed, has_beat=False).tasks


def test_a_broker_of_the_settings_is_tried(tmp_path, running, closed):
    with pytest.raises(
        DeploymentError, match=f"the broker at 127.0.0.1:{closed} .* as set in `broker_read_url`"
    ):
        tried(tmp_path, f"app.conf.broker_read_url = 'amqp://127.0.0.1:{closed}'", running)


def test_a_near_miss_of_a_setting_is_named(tmp_path, closed):
    code = (
        "app.conf.update(time_zone='Europe/Berlin', task_ack_late=True, shop_name='x', result_backend_url=1)"
    )
    notes = tried(tmp_path, code, closed).notes
    assert [note["hint"] for note in notes] == ["rename it to `task_acks_late`", "rename it to `timezone`"]
    assert "`time_zone` (shop.py:7)" in notes[1]["message"]
    code = "class Settings: CELERY_TIMEZON = TIME_ZONE = 'UTC'\n"
    code += "app.config_from_object(Settings, namespace='CELERY')"
    assert [note["hint"] for note in tried(tmp_path, code, closed).notes] == [
        "rename it to `CELERY_TIMEZONE`"
    ]


@pytest.mark.parametrize("name", ["TIME_ZONE", "CELERY_TIME_ZONE"])
def test_a_crontab_follows_djangos_time_zone_without_a_warning(tmp_path, closed, name):
    code = f"class Settings: {name} = 'Europe/Berlin'\n"
    code += "app.config_from_object(Settings, namespace='CELERY')\n"
    code += "assert str(crontab(hour=6, app=app).tz) == 'Europe/Berlin'"
    assert not tried(tmp_path, code, closed).notes


@pytest.mark.parametrize("client", ["redis.Redis", "redis.asyncio.Redis"])
def test_a_client_with_an_address_in_pieces_needs_the_password_too(tmp_path, running, closed, client):
    code = f"CACHE = {client}(host='localhost', port={running}, password=os.getenv('KEY'))"
    with pytest.raises(
        DeploymentError, match=r"the stack's Redis .* as set in `shop.CACHE`: Authentication"
    ) as raised:
        tried(tmp_path, code, running, KEY="wrong-password")
    assert "stack_app_redis_url" in raised.value.hint and "wrong-password" not in raised.value.message
    # For another stack this Redis is a foreign one, so the login is really tried.
    (address,) = tried(tmp_path, code, closed, KEY=PASSWORD).addresses
    assert (address["error"], address["is_of_stack"]) == ("", False)


def test_an_address_that_is_only_written_down_is_tried_and_not_refused(tmp_path, running, closed):
    code = f"""
app.conf.ONCE = {{"settings": {{"url": "redis://localhost:{running}/3"}}}}
app.conf.broker_url = DEFAULT_URL = "redis://localhost:{running}/4"
REPORTS = "postgresql://shop:secret-word@127.0.0.1:{closed}/reports"
"""
    imported = tried(tmp_path, code, running)
    errors = {address["name"]: address["error"].partition(":")[0] for address in imported.addresses}
    assert errors == {"ONCE": "AuthenticationError", "shop.REPORTS": "ConnectionError"}
    assert (
        "secret-word" not in str(imported) and imported.report["project"]["addresses"] == imported.addresses
    )
    (address,) = tried(
        tmp_path, "", running, LOCK_REDIS_HOST="127.0.0.1", LOCK_REDIS_PORT=str(running)
    ).addresses
    assert address["name"] == "$LOCK_REDIS_HOST" and "Authentication" in address["error"]


def test_only_an_import_that_needs_the_servers_waits_for_them(tmp_path, running, closed):
    client = "CACHE = redis.Redis.from_url(os.environ['CELERY_RESULT_BACKEND'])\n"
    endless = client + "while True:\n    try: CACHE.ping(); break\n    except redis.RedisError: pass\n"
    assert tried(tmp_path, client, closed, is_before_servers=True).seconds > 0
    assert "shop.add" in tried(tmp_path, endless, running, is_before_servers=True).tasks
    with pytest.raises(ServersNeededError):
        tried(tmp_path, endless, closed, is_before_servers=True)
    # The run may yet give the server another login.
    for code in (f"redis.Redis(port={running}).ping()", f"CACHE = redis.Redis(port={running})"):
        with pytest.raises(ServersNeededError):
            tried(tmp_path, code, running, is_before_servers=True)


def test_an_address_that_a_cache_has_too_is_named_after_the_cache(tmp_path, running):
    code = "CLIENT = redis.Redis.from_url(CACHE_URL := os.environ['CELERY_RESULT_BACKEND'])"
    assert [one["name"] for one in tried(tmp_path, code, running).addresses] == ["shop.CACHE_URL"]
