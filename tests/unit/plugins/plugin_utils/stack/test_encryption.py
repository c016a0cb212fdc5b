"""Clients with the stack's settings take a server's certificate for its own name, and no other."""

from __future__ import annotations

import json
import ssl
from pathlib import Path
from typing import Any

import pytest
import redis
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_settings import celery_settings
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.flower_config import flower_config
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.urls import amqp_urls, redis_url
from kombu import Connection
from redis.backoff import NoBackoff
from redis.retry import Retry

from tests.unit.shared.servers.tls_server import OTHER_ADDRESS as HOST
from tests.unit.shared.servers.tls_server import serving

CA = authority.new_ca()
RIGHT, WRONG = (authority.issue(CA, "db-1", names) for names in ([HOST, "db-2"], ["db-3"]))


def settings(folder: Path) -> dict[str, Any]:
    """Celery's, as they come back from stack_settings.json."""
    (folder / "ca.crt").write_text(CA.certificate)
    made = celery_settings(["default"], ca_file=str(folder / "ca.crt"))
    return dict(json.loads(json.dumps(made["settings"])))


def amqp_error(port: int, folder: Path) -> Exception:
    """What ends a connection by AMQP: the server hangs up after the handshake."""
    url = amqp_urls("app", "x", [HOST], port, "app", tls=True)
    given = settings(folder)["broker_use_ssl"]
    with pytest.raises(Exception) as raised:
        Connection(url, ssl=given, connect_timeout=2).ensure_connection(
            max_retries=0, reraise_as_library_errors=False
        )
    return raised.value


def test_celery_refuses_a_broker_with_another_name(tmp_path: Path) -> None:
    """Without `server_hostname` in the settings any certificate of the same CA would do."""
    with serving(WRONG, tmp_path) as port:
        error = amqp_error(port, tmp_path)
    assert isinstance(error, ssl.SSLCertVerificationError), error
    with serving(RIGHT, tmp_path) as port:
        error = amqp_error(port, tmp_path)
    assert not isinstance(error, ssl.SSLError), error


def test_redis_py_refuses_a_backend_with_another_name(tmp_path: Path) -> None:
    said = []
    for pair in (WRONG, RIGHT):
        with serving(pair, tmp_path) as port:
            settings(tmp_path)
            url = redis_url("x", HOST, port, ca_file=str(tmp_path / "ca.crt"))
            with pytest.raises(redis.ConnectionError) as raised:
                redis.Redis.from_url(url, retry=Retry(NoBackoff(), 0), socket_timeout=2).ping()
            said.append(str(raised.value))
    assert "IP address mismatch" in said[0] and "CERTIFICATE" not in said[1]


def test_redbeat_has_settings_of_its_own(tmp_path: Path) -> None:
    """It would take the broker's, whose names redis-py does not know."""
    given = settings(tmp_path)["redbeat_redis_use_ssl"]
    redis.Redis(ssl=True, **given)
    assert given["ssl_cert_reqs"] == "required"


def test_without_tls_nothing_is_said_about_it() -> None:
    assert not [name for name in celery_settings(["default"])["settings"] if "ssl" in name]
    assert redis_url("x", "h", 1) == "redis://:x@h:1/0"
    assert amqp_urls("u", "x", ["h", "i"], 1, "v") == "amqp://u:x@h:1/v;amqp://u:x@i:1/v"


def test_flower_serves_by_tls_and_trusts_the_broker_s_ca() -> None:
    plain = flower_config(5555, "127.0.0.1", "flower", "x")
    assert "certfile" not in plain and "ca_certs" not in plain
    text = flower_config(5555, "127.0.0.1", "flower", "x", certificate="/c/flower", ca_file="/c/ca.crt")
    assert "certfile = '/c/flower.crt'\nkeyfile = '/c/flower.key'\n" in text
    assert "        request.ca_certs = '/c/ca.crt'\n" in text
    compile(text, "flowerconfig.py", "exec")
