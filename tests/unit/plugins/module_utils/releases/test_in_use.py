"""A release that stays gets no settings with which it was not imported."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError

from tests.unit.shared.releases.build_host import Host, prepared_host


@pytest.fixture
def host(monkeypatch: pytest.MonkeyPatch):
    with prepared_host(monkeypatch) as found:
        found.ships({"shop.py": "import os; os.environ['GIVEN']"})
        found.up()
        yield found


@pytest.mark.parametrize("setting", [{"module": "jobs"}, {"programs": ["no-such-server shop"]}])
def test_a_setting_that_needs_the_source_is_refused(host: Host, setting: dict) -> None:
    host.ships({"jobs.py": ""})
    with pytest.raises(DeploymentError, match="does not work with the new settings") as caught:
        host.up(kept=True, **setting)
    assert "--any-commit" in caught.value.hint
