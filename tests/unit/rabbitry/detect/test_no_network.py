"""On a Mac, the import of `init` asks the system's sandbox to refuse connections, or does not begin.

The library is a stand-in here. `test_a_driver_in_c_reaches_no_server` tries the real one of the machine.
"""

from __future__ import annotations

import ctypes
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.observing import no_network


def mac(monkeypatch, answer):
    """Returns the calls of `sandbox_init`. Like a Mac's, the library has no `prctl`."""
    calls = []

    def sandbox_init(profile, flags, error):
        calls.append((profile, flags.value))
        return answer

    monkeypatch.setattr(ctypes, "CDLL", lambda *_, **__: SimpleNamespace(sandbox_init=sandbox_init))
    return calls


def test_a_mac_gets_a_profile_that_denies_only_connections(monkeypatch):
    calls = mac(monkeypatch, 0)
    no_network.refuse_connections()
    assert calls == [(b"(version 1)(allow default)(deny network-outbound)", 0)]


def test_a_sandbox_that_refuses_the_profile_is_an_error(monkeypatch):
    mac(monkeypatch, -1)
    with pytest.raises(OSError, match="cannot keep an import away"):
        no_network.refuse_connections()
