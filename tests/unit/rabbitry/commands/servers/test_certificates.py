"""A new CA comes in three steps, and between any two every client accepts every server."""

from __future__ import annotations

import contextlib
import stat
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.plugin_utils import passwords
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import reading
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates.wiring import host_certificate

from rabbitry.commands.servers import certificates
from rabbitry.errors import StackError
from rabbitry.servers.certificates import Served
from rabbitry.stack.model import Encryption, Stack
from tests.unit.shared.stack.stack_document import stack


class Site:
    """A stack whose `up` gives the certificates of the state to its server and its client."""

    def __init__(self, state: Path) -> None:
        self.state, self.ups = state, 0
        self.up()

    @property
    def folder(self) -> Path:
        return self.state / "secrets/certificates"

    def up(self, *_: object) -> None:
        """Change the client first, then the server, as each could be last."""
        assert not self.ups or not passwords.is_lacking(self.state), "hosts would give back what is over"
        made = host_certificate(str(self.state / "secrets"), "localhost", [])
        if self.ups:
            assert self.refuses(made["ca"]) == "", "a client that is changed first refuses the server"
        before, self.served = getattr(self, "trusted", made["ca"]), made
        assert self.refuses(before) == "", "a client that is changed last refuses the server"
        self.trusted, self.ups = made["ca"], self.ups + 1
        passwords.remember(self.state)

    def refuses(self, trusted: str) -> str:
        """Why a client with these CAs refuses the server."""
        return reading.fault(self.served["certificate"], self.served["key"], trusted)

    def current(self, *_: object) -> Stack:
        return replace(stack(), tls=Encryption(self.trusted, ()))

    def look(self, found: Stack, _: object) -> Iterator[Served]:
        assert found.tls
        yield Served("amqp", found.endpoints.amqp, self.refuses(found.tls.trusted))


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    site = Site(tmp_path)
    for name, stand_in in (("up_without_code", site.up), ("current", site.current), ("served", site.look)):
        monkeypatch.setattr(certificates, name, stand_in)
    monkeypatch.setattr(certificates.connect, "addresses", lambda *_: contextlib.nullcontext({}))
    return site


def environment(site: Site) -> Any:
    """What the command reads of one."""

    class Fake:
        name, option, state = "local", "", site.state

    return Fake()


def test_three_steps_replace_the_ca(site: Site, capsys: pytest.CaptureFixture[str]) -> None:
    first = site.trusted
    for step in (1, 2, 3):
        assert certificates.certificates(environment(site), new_ca=True) == 0
        assert f"Step {step} of 3" in capsys.readouterr().out
    assert first not in site.trusted and site.trusted.count("BEGIN") == 1
    assert {path.name for path in site.folder.glob("*ca.*") if path.stat().st_size} == {"ca.crt", "ca.key"}
    assert {stat.S_IMODE(path.stat().st_mode) for path in site.folder.glob("*ca.*")} == {0o600}
    # The next one comes in the same way.
    certificates.certificates(environment(site), new_ca=True)
    assert "Step 1 of 3" in capsys.readouterr().out and site.trusted.count("BEGIN") == 2


@pytest.mark.parametrize("written", range(5))
def test_the_second_step_goes_on_after_a_cut(site, monkeypatch, capsys, written):
    first = site.trusted
    certificates.certificates(environment(site), new_ca=True)
    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        # Each write flushes its file, then the folder.
        patch.setattr(files, "flush_descriptor", Mock(side_effect=[None] * 2 * written + [KeyboardInterrupt]))
        patch.setattr(certificates, "up_without_code", Mock())
        certificates.certificates(environment(site), new_ca=True)
    for step in (2, 3):
        assert certificates.certificates(environment(site), new_ca=True) == 0
        assert f"Step {step} of 3" in capsys.readouterr().out
    assert first not in site.trusted and site.trusted.count("BEGIN") == 1


def test_a_server_that_still_shows_the_former_ca_holds_up_the_last_step(site: Site) -> None:
    """RabbitMQ needs up to two minutes."""
    shown = site.served
    for _ in range(2):
        certificates.certificates(environment(site), new_ca=True)
    site.served = shown
    with pytest.raises(StackError, match="does not show a certificate of the new CA"):
        certificates.certificates(environment(site), new_ca=True)


def test_a_renewal_keeps_the_ca(site: Site) -> None:
    before = site.served
    certificates.certificates(environment(site), renew=True)
    assert site.served["ca"] == before["ca"] and site.served["certificate"] != before["certificate"]


def test_a_stack_without_tls_has_none(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(certificates, "current", lambda _: stack())
    with pytest.raises(StackError, match="`stack_tls` is `off`"):
        certificates.certificates(environment(site))


def test_a_company_s_certificates_are_renewed_elsewhere(site: Site) -> None:
    for path in site.folder.glob("ca.*"):
        path.unlink()
    with pytest.raises(StackError, match="come from `stack_tls_source`"):
        certificates.certificates(environment(site), new_ca=True)


def test_a_company_s_renewed_certificates_reach_the_hosts_without_code(
    site: Site, monkeypatch, capsys
) -> None:
    for path in site.folder.glob("ca.*"):
        path.unlink()
    runs = []
    monkeypatch.setattr(certificates, "up_without_code", runs.append)
    certificates.certificates(environment(site), renew=True)
    assert len(runs) == 1 and "renew those at their CA" in capsys.readouterr().err
