"""A release that stays gets no settings with which it was not imported."""

from __future__ import annotations

import os
from contextlib import suppress

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.placement import provisional
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError

from tests.unit.shared.releases.build_host import Host, prepared_host


@pytest.fixture
def host(monkeypatch: pytest.MonkeyPatch):
    with prepared_host(monkeypatch) as found:
        monkeypatch.setattr(provisional, "Ledger", lambda owner: Ledger(owner, found.root / "ledger"))
        found.ships({"shop.py": "import os; os.environ['GIVEN']"})
        found.up()
        yield found


@pytest.mark.parametrize("setting", [{"module": "jobs"}, {"programs": ["no-such-server shop"]}])
def test_a_setting_that_needs_the_source_is_refused(host: Host, setting: dict) -> None:
    host.ships({"jobs.py": ""})
    with pytest.raises(DeploymentError, match="does not work with the new settings") as caught:
        host.up(kept=True, **setting)
    assert "--any-commit" in caught.value.hint


@pytest.mark.parametrize(
    ("new", "left"), [('GIVEN="no"\n', 'GIVEN="no"\n'), ('OTHER="1"\n', 'GIVEN="yes"\n')]
)
def test_new_variables_stay_only_if_the_import_works(host: Host, new: str, left: str) -> None:
    path, home = host.root / "celery.env", str(host.home)
    provisional.remember(home, {"path": str(path), "content": new, "mode": "0644", "user": str(os.getuid())})
    path.write_text(new)
    with suppress(DeploymentError), provisional.undone_by_failure(home, "celery_app", check=False):
        assert host.up(kept=True) == {"changed": False}
    assert path.read_text() == left
