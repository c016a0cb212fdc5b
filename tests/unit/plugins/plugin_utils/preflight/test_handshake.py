"""A company's certificates, made by openssl as companies make them, are judged by a real handshake."""

from __future__ import annotations

import ssl
import subprocess

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import managed_logins
from ansible_collections.rabbitry.stack.plugins.module_utils.network import tls
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates.authority import Pair
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import encryption

from tests.unit.shared.servers.tls_server import serving

MAKE = """
new() { name=$1; shift; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 \\
    -subj "/CN=$name" -keyout $name.key -out $name.crt "$@"; }
signs="-addext keyUsage=critical,keyCertSign -addext basicConstraints=critical,CA:TRUE"
leaf="-addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:db,IP:127.0.0.1"
new root $signs
new between $signs -CA root.crt -CAkey root.key
new plain -addext basicConstraints=critical,CA:TRUE
new good $leaf -CA between.crt -CAkey between.key
new lax $leaf -CA plain.crt -CAkey plain.key
new client $leaf -addext extendedKeyUsage=clientAuth -CA root.crt -CAkey root.key
cat between.crt >>good.crt
"""
RABBITMQ, REDIS = {"brokers": ["db"]}, {"backends": ["db"]}
USAGE, ISSUER = "CA cert does not include key usage extension", "unable to get issuer certificate"


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    made = tmp_path_factory.mktemp("company")
    subprocess.run(["sh", "-ec", MAKE], cwd=made, check=True, capture_output=True, timeout=60)
    return made


@pytest.mark.parametrize(
    ("leaf", "ca", "groups", "python", "exists", "verdict", "says"),
    [
        ("good", "root", RABBITMQ, "3.11.2", False, "", ""),
        ("client", "root", RABBITMQ, "3.11.2", True, "refused", "unsuitable certificate purpose"),
        ("lax", "plain", RABBITMQ, "3.11.2", False, "refused", USAGE),
        ("lax", "plain", RABBITMQ, "3.11.2", True, "warned", USAGE),
        ("lax", "plain", RABBITMQ, "3.13.5", True, "refused", USAGE),
        ("good", "between", REDIS, "3.13.5", False, "refused", ISSUER),
        ("good", "between", REDIS, "3.13.5", True, "warned", ISSUER),
        ("good", "between", REDIS, "3.11.2", True, "refused", ISSUER),
        ("good", "between", RABBITMQ, "3.13.5", True, "refused", ISSUER),
    ],
)
def test_only_a_stack_that_works_gets_by_with_a_warning(
    folder, leaf, ca, groups, python, exists, verdict, says
):
    files = {"certificate": f"{leaf}.crt", "key": f"{leaf}.key", "ca": f"{ca}.crt"}
    stack = as_stack(
        {"stack_tls": "only", "stack_tls_source": {key: str(folder / one) for key, one in files.items()}}
    )
    assert encryption.judge_files(stack, groups, "db") == []
    faults, warnings = encryption.judge_handshake(stack, groups, "db", python, exists=exists)
    said = {"refused": [one.message for one in faults], "warned": warnings}
    assert {kind: len(texts) for kind, texts in said.items() if texts} == ({verdict: 1} if verdict else {})
    assert says in "".join(said.get(verdict, ""))


@pytest.mark.parametrize(
    ("server", "leaf", "ca", "own_flags", "whys"),
    [
        ("redis", "good", "root", tls.OLDER, []),
        ("redis", "lax", "plain", tls.OLDER, ["chain"]),
        ("redis", "good", "between", tls.NEWEST, ["chain"]),
        ("rabbitmq", "good", "between", tls.NEWEST, ["certificate"]),
    ],
)
def test_a_managed_server_is_also_called_as_other_clients_do(
    folder, tmp_path, server, leaf, ca, own_flags, whys
):
    pair = Pair(*((folder / f"{leaf}.{ending}").read_text() for ending in ("crt", "key")))
    context = tls.with_flags(ssl.create_default_context(cafile=folder / f"{ca}.crt"), own_flags)
    with serving(pair, tmp_path) as port:
        found = managed_logins._other_clients_faults(server, "127.0.0.1", port, context)
    assert [one["why"] for one in found] == whys
