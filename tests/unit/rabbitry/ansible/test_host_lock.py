"""The thread that renews a command's mark on the hosts."""

from __future__ import annotations

import subprocess
import sys
import threading

import pytest

from rabbitry.ansible import host_lock


def test_no_renewal_outlives_its_command(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(host_lock, "RENEWAL", 0.01)
    before, began = set(threading.enumerate()), threading.Event()
    with host_lock.renewing(lambda: (began.set(), subprocess.run([sys.executable, "-c", ""], check=True))):
        assert began.wait(60)
    assert set(threading.enumerate()) <= before
