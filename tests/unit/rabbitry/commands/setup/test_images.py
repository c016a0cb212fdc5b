"""What `images` advises if mmdebstrap fails."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from rabbitry.commands.setup import images
from rabbitry.errors import StackError


@pytest.mark.parametrize(
    ("uid", "installed", "needs_uidmap"), [(1000, (), True), (1000, ("newuidmap",), False), (0, (), False)]
)
def test_an_ordinary_account_needs_uidmap(monkeypatch, uid, installed, needs_uidmap):
    monkeypatch.setattr("os.geteuid", lambda: uid)
    monkeypatch.setattr("shutil.which", {name: name for name in ("mmdebstrap", *installed)}.get)
    monkeypatch.setattr(images.programs, "run", lambda *_, **__: SimpleNamespace(code=1, lines=["E: no"]))
    with pytest.raises(StackError) as caught:
        images._bootstrap(None, "debian:trixie-slim", "key")
    assert (caught.value.hint == "sudo apt-get install uidmap") == needs_uidmap
