"""A client with the stack's loader checks each broker's certificate for that broker's own name."""

from __future__ import annotations

import json
import os
import subprocess
import sys

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_settings import celery_settings

from tests.support.celery_faults.library import LIB
from tests.unit.shared.servers.tls_server import OTHER_ADDRESS, OTHER_NAME, serving

CA = authority.new_ca()
FIRST, SECOND = OTHER_ADDRESS, OTHER_NAME
CLIENT = """
from celery import Celery

connection = Celery().connection_for_write()
for _ in range(2):
    try:
        connection.transport.establish_connection()
    except Exception as error:
        print(type(error).__name__)
    connection.maybe_switch_next()
"""


@pytest.mark.parametrize(("name", "is_refused"), [(SECOND, False), (FIRST, True)])
def test_the_second_broker_needs_its_own_name(tmp_path, name, is_refused):
    (tmp_path / "ca.crt").write_text(CA.certificate)
    checks = celery_settings(["default"], ca_file=str(tmp_path / "ca.crt"))["settings"]["broker_use_ssl"]
    with (
        serving(authority.issue(CA, "one", [FIRST]), tmp_path) as first,
        serving(authority.issue(CA, "two", [name]), tmp_path) as second,
    ):
        environment = {
            "PATH": os.environ["PATH"],
            "PYTHONPATH": str(LIB),
            "CELERY_LOADER": "rabbitry_loader:Loader",
            "CELERY_BROKER_URL": f"amqps://a:b@{FIRST}:{first}/v;amqps://a:b@{SECOND}:{second}/v",
            "RABBITRY_SETTINGS": json.dumps({"broker_use_ssl": checks}),
        }
        said = subprocess.check_output(
            [sys.executable, "-Bc", CLIENT], env=environment, text=True, timeout=60
        )
    # Both servers hang up after the handshake.
    assert [one == "SSLCertVerificationError" for one in said.split()] == [False, is_refused]
