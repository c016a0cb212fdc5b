"""Which services of a host rest for a maintenance."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.maintenance import services
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.services import out_of_service
from ansible_collections.rabbitry.stack.plugins.module_utils.services.out_of_service import Absence

ANNA = Absence("anna", 1.0)


@pytest.fixture
def root(tmp_path):
    book = Ledger("roles", tmp_path / "ledger")
    for name in ("redis-server", "stack-worker-default", "stack-watch"):
        book.record("service", name, supervisor="systemd")
    book.save()
    return book.root


@pytest.mark.parametrize(
    ("host", "absence", "resting"),
    [
        ("here", ANNA, {"redis-server", "stack-worker-default"}),
        ("here", replace(ANNA, returning=True), set()),
        ("there", ANNA, set()),
        ("there", replace(ANNA, stops_stack=True), {"stack-worker-default"}),
    ],
)
def test_what_rests(root, host, absence, resting):
    services.mark("here", host, absence, root)
    marks = out_of_service.read(root)
    assert set(marks.resting) == resting
    assert marks.pauses("here") == (host == "here" or absence.stops_stack)


def test_a_run_is_refused_until_the_maintenance_has_ended(root):
    services.mark("here", "there", ANNA, root)
    out_of_service.read(root).refuse()
    services.mark("here", "here", ANNA, root)
    with pytest.raises(HintedError) as refused:
        out_of_service.read(root).refuse()
    assert refused.value.hint == "./inv maintenance here --end"
    services.unmark("here", "here", root)
    assert list(out_of_service.read(root).hosts) == ["there"]
    services.unmark("here", "there", root)
    assert not (root.parent / out_of_service.FILE).exists()


@pytest.mark.parametrize("text", ["", "[]", "{", '{"hosts": {"a": 1}, "resting": {}}'])
def test_a_damaged_file_has_no_marks(text):
    assert out_of_service.parse_marks(text) == out_of_service.Marks()
