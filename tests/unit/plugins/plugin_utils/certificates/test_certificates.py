"""Certificates of a stack: made for the right names, accepted by OpenSSL, and renewed in time."""

from __future__ import annotations

import json
import shutil
import stat
import subprocess
from datetime import timedelta
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils import passwords
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority, reading, store
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates.wiring import (
    host_certificate,
    trusted_certificates,
)

NAMES = ["web-1", "10.0.0.5", "web-2"]


@pytest.fixture(scope="module")
def ca() -> authority.Pair:
    return authority.new_ca()


def test_openssl_accepts_it_by_the_strict_rules(ca: authority.Pair, tmp_path: Path) -> None:
    """Python 3.13 refuses certificates without an authority key identifier, and so does this."""
    if not shutil.which("openssl"):
        pytest.skip("no openssl here")
    leaf = authority.issue(ca, "web-1", NAMES)
    (tmp_path / "ca.crt").write_text(ca.certificate)
    (tmp_path / "leaf.crt").write_text(leaf.certificate)
    for purpose in ("sslserver", "sslclient"):
        command = ["openssl", "verify", "-x509_strict", "-purpose", purpose, "-CAfile", "ca.crt", "leaf.crt"]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr


def test_it_is_for_all_names_and_for_clients_of_the_host_itself(ca: authority.Pair) -> None:
    leaf = authority.issue(ca, "web-1", [*NAMES, "0.0.0.0", "", "web-1", "käse"])
    found = reading.read(leaf.certificate)
    # 0.0.0.0 is what programs on a single host call the servers that listen on all its addresses.
    assert found.names == ("web-1", "10.0.0.5", "web-2", "0.0.0.0", "localhost", "127.0.0.1", "::1")
    assert found.subject == "web-1"
    assert (found.end - authority.now()).days == 3649
    assert f"{found.begin:%Y-%m}" < "2019-07", "or Apple's limit of 825 days applies"


def test_what_is_wrong_is_named(ca: authority.Pair) -> None:
    leaf, other = authority.issue(ca, "web-1", NAMES), authority.new_ca()
    late = authority.now() + timedelta(days=3700)

    def fault(certificate: str = leaf.certificate, key: str = leaf.key, ca: str = ca.certificate) -> str:
        return reading.fault(certificate, key, ca, NAMES)

    assert fault() == ""
    assert fault(key=other.key) == "does not match its private key"
    assert "which is not the CA that clients trust" in fault(ca=other.certificate)
    assert fault(certificate="x") == "cannot be read: it and its CA's certificate must be in PEM format"
    assert "without a password" in fault(key="x")
    assert reading.fault(leaf.certificate, leaf.key, ca.certificate, ["web-9"]) == "is not valid for `web-9`"
    assert reading.fault(leaf.certificate, leaf.key, ca.certificate, at=late).startswith("expired on ")
    assert "is not valid before" in reading.fault(
        leaf.certificate, leaf.key, ca.certificate, at=late - timedelta(days=36500)
    )


def test_a_certificate_is_made_once_and_can_be_read_by_its_owner_only(tmp_path: Path) -> None:
    first = host_certificate(str(tmp_path), "web-1", NAMES)
    assert host_certificate(str(tmp_path), "web-1", NAMES) == first
    assert reading.fault(first["certificate"], first["key"], first["ca"], NAMES) == ""
    modes = {stat.S_IMODE(path.stat().st_mode) for path in tmp_path.rglob("*") if path.is_file()}
    assert modes == {0o600}


def test_a_further_name_makes_a_new_certificate_of_the_same_ca(tmp_path: Path) -> None:
    first = host_certificate(str(tmp_path), "web-1", NAMES)
    second = host_certificate(str(tmp_path), "web-1", [*NAMES, "web-3"])
    assert second["ca"] == first["ca"] and second["certificate"] != first["certificate"]
    # Fewer names are no reason.
    assert host_certificate(str(tmp_path), "web-1", NAMES) == second


@pytest.mark.parametrize(("days", "renewed"), [(1459, False), (1461, True), (3700, True)])
def test_it_is_renewed_with_six_years_left(tmp_path: Path, days: int, renewed: bool) -> None:
    before = authority.now() - timedelta(days=days)
    ca = authority.new_ca(before)
    kept = authority.issue(ca, "web-1", NAMES, before)
    for name, pair in (("ca", ca), ("hosts/web-1", kept)):
        store.of(str(tmp_path))._write(name, pair)
    found = host_certificate(str(tmp_path), "web-1", NAMES)
    assert (found["certificate"] != kept.certificate) is renewed
    assert found["ca"] == ca.certificate


def test_a_pair_whose_writing_was_interrupted_is_made_anew(tmp_path: Path) -> None:
    first = host_certificate(str(tmp_path), "web-1", NAMES)
    (tmp_path / "certificates/hosts/web-1.key").write_text(authority.new_ca().key)
    second = host_certificate(str(tmp_path), "web-1", NAMES)
    assert second["certificate"] != first["certificate"]
    assert reading.fault(second["certificate"], second["key"], second["ca"], NAMES) == ""


@pytest.mark.parametrize(("ca_days", "is_extended"), [(3650, False), (1000, True)])
def test_one_run_gives_a_stack_of_90_days_more_than_five_years(tmp_path, monkeypatch, ca_days, is_extended):
    with monkeypatch.context() as earlier:
        earlier.setattr(authority, "LEAF_DAYS", 90)
        earlier.setattr(authority, "CA_DAYS", ca_days)
        ca = authority.new_ca()
        for name, pair in (("ca", ca), ("hosts/web-1", authority.issue(ca, "web-1", NAMES))):
            store.of(str(tmp_path))._write(name, pair)
    found, later = host_certificate(str(tmp_path), "web-1", NAMES), authority.now() + timedelta(days=5 * 366)
    assert reading.fault(found["certificate"], found["key"], ca.certificate, NAMES, later) == ""
    assert reading.read(found["ca"]).end > later and (found["ca"] != ca.certificate) is is_extended
    assert host_certificate(str(tmp_path), "web-1", NAMES) == found


@pytest.mark.parametrize("has_earlier_key", [False, True])
def test_a_clone_gets_no_key_of_a_ca_from_the_hosts_and_needs_it_only_to_issue(tmp_path, has_earlier_key):
    first, second = tmp_path / "first", tmp_path / "second"
    store.of(str(first / "secrets")).ask_for_next()
    made = host_certificate(str(first / "secrets"), "web-1", NAMES)
    kept = passwords.for_host(first, ["brokers"])
    assert [name for name in kept["files"] if name.endswith(".key")] == ["certificates/hosts/web-1.key"]
    passwords.take_over(second, [json.dumps({"schema": 1, **kept}).encode()])
    if has_earlier_key:
        (second / "secrets/certificates/ca.key").write_text(authority.new_ca().key)
    assert host_certificate(str(second / "secrets"), "web-1", NAMES) == made
    assert passwords.for_host(second, ["brokers"])["set"] == kept["set"]
    with pytest.raises(
        ValueError, match="host web-2 needs a new certificate, and this clone lacks the CA's key"
    ):
        host_certificate(str(second / "secrets"), "web-2", NAMES)


def test_a_new_ca_is_trusted_before_it_signs(tmp_path: Path) -> None:
    first = host_certificate(str(tmp_path), "web-1", NAMES)
    (tmp_path / "certificates/next-ca.key").write_bytes(store.WANTED)
    second = host_certificate(str(tmp_path), "web-1", NAMES)
    assert second["certificate"] == first["certificate"]
    assert second["ca"].startswith(first["ca"]) and second["ca"].count("BEGIN") == 2
    assert trusted_certificates(str(tmp_path)) == second["ca"]


def test_a_company_s_certificate_needs_no_names_of_loopback(ca: authority.Pair) -> None:
    made = authority.wanted_names
    try:
        authority.wanted_names = list
        company = authority.issue(ca, "db", ["db.example.org", "*.shop.example.org"])
    finally:
        authority.wanted_names = made

    def fault(name: str, own: bool = False) -> str:
        return reading.fault(company.certificate, company.key, ca.certificate, [name], own=own)

    assert fault("db.example.org") == fault("DB.example.org") == fault("eu.shop.example.org") == ""
    assert fault("a.b.shop.example.org") == "is not valid for `a.b.shop.example.org`"
    assert "`127.0.0.1`" in fault("db.example.org", own=True)


def test_a_company_s_files_are_handed_on(ca: authority.Pair, tmp_path: Path) -> None:
    texts = {"certificate": "CERTIFICATE", "key": "KEY", "ca": "CA"}
    source = {name: str(tmp_path / name) for name in texts}
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    assert host_certificate("/nowhere", "web-1", [], source) == texts
    assert trusted_certificates("/nowhere", source) == "CA"
    (tmp_path / "key").unlink()
    with pytest.raises(ValueError, match=r"`key` of `stack_tls_source`: .* cannot be read: No such file"):
        host_certificate("/nowhere", "web-1", [], source)
    assert trusted_certificates("/nowhere", source) == "CA"
    with pytest.raises(ValueError, match="`ca` of `stack_tls_source`: no file is named"):
        trusted_certificates("/nowhere", {**source, "key": source["ca"], "ca": ""})
