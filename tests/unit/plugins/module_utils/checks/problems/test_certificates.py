"""Each problem of a certificate is seen at a real server, and named once."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import certificates
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import certificates as evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model import Endpoint
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates.authority import Pair

from tests.unit.shared.evidence.typed import host_evidence
from tests.unit.shared.servers.tls_server import OTHER_ADDRESS, serving

CA = authority.new_ca(authority.now() - timedelta(days=200))
NOW = authority.now()
CHECKS = (
    certificates.ended,
    certificates.other_name,
    certificates.unknown_ca,
    certificates.other_key,
    certificates.ends_soon,
)


def leaf(days: int = 90, *names: str, ca: Pair = CA) -> Pair:
    """One that ends in some days."""
    return authority.issue(ca, "web1", names, NOW + timedelta(days=days - authority.LEAF_DAYS))


def troubles(served: dict[str, Any], files: dict[str, str] | None = None) -> dict[str, str]:
    """{check: what it says} of those that say something."""
    section = {"served": {"amqp": served}, "files": files or {}}
    found = host_evidence("web1", NOW.timestamp(), {"certificates": section}, {})
    said = {check.__name__: check(None, found) for check in CHECKS}  # type: ignore[arg-type]
    return {name: trouble.wrong for name, trouble in said.items() if trouble}


@pytest.mark.parametrize(
    ("pair", "host", "check", "says"),
    [
        (leaf(), "127.0.0.1", "", ""),
        (leaf(31), "127.0.0.1", "", ""),
        (leaf(18), "127.0.0.1", "ends_soon", "the certificate of rabbitmq-server expires in 18 days"),
        (leaf(-10), "127.0.0.1", "ended", "has expired"),
        (leaf(ca=authority.new_ca()), "127.0.0.1", "unknown_ca", "is not signed by a CA that clients trust"),
        # The CA's own one is for no server at all.
        (CA, "127.0.0.1", "other_name", "is valid for nobody, but clients connect to `127.0.0.1`"),
        (
            leaf(90, "db-2"),
            OTHER_ADDRESS,
            "other_name",
            "is valid for `db-2`, `localhost`, `127.0.0.1`, `0:0:0:0:0:0:0:1`, but clients connect to "
            "`0.0.0.0`",
        ),
    ],
    ids=["good", "old", "ends_soon", "ended", "unknown_ca", "no_server", "other_name"],
)
def test_a_problem_is_named(tmp_path: Path, pair: Pair, host: str, check: str, says: str) -> None:
    with serving(pair, tmp_path) as port:
        seen = evidence.served_certificate(Endpoint(host, port, "web1"), CA.certificate)
    found = troubles(seen)
    assert list(found) == ([check] if check else [])
    assert says in found.get(check, "")


def test_a_certificate_for_another_name_that_has_expired_is_named_as_expired(tmp_path: Path) -> None:
    with serving(leaf(-10, "db-2"), tmp_path) as port:
        seen = evidence.served_certificate(Endpoint(OTHER_ADDRESS, port, "web1"), CA.certificate)
    assert list(troubles(seen)) == ["ended"]


def test_a_certificate_beside_another_key_is_found(tmp_path: Path) -> None:
    for name, pair in (("redis", leaf()), ("rabbitmq", leaf())):
        (tmp_path / f"{name}.crt").write_text(pair.certificate)
        (tmp_path / f"{name}.key").write_text(pair.key)
    (tmp_path / "redis-ca.crt").write_text(CA.certificate)
    assert evidence.key_mismatches(tmp_path) == {}
    (tmp_path / "redis.key").write_text(leaf().key)
    found = evidence.key_mismatches(tmp_path)
    assert list(found) == [str(tmp_path / "redis.crt")]
    good = {"host": "h", "port": 1, "ends": NOW.timestamp() + 10**7, "code": 0, "error": "", "names": []}
    assert troubles(good, found) == {"other_key": f"`{tmp_path}/redis.crt` does not match its private key"}


def test_a_stack_without_tls_has_no_such_problems() -> None:
    found = host_evidence("web1", 0.0, {"certificates": None}, {})
    assert [check(None, found) for check in CHECKS] == [None] * len(CHECKS)  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("lasts", "left", "says"),
    [
        (24, 8, ""),
        (24, 5, "5.0 hours"),
        (160, 53, ""),
        (160, 30, "30.0 hours"),
        (8760, 600, ""),
        (8760, 480, "20 days"),
    ],
)
def test_a_certificate_ends_soon_by_its_own_lifetime(lasts: int, left: int, says: str) -> None:
    ends = NOW.timestamp() + left * 3600
    found = troubles({"begins": ends - lasts * 3600, "ends": ends, "code": 0})
    assert [text.partition("expires in ")[2].partition(",")[0] for text in found.values()] == [says] * bool(
        says
    )
