"""The types of the evidence: their defaults are whole, and hand-written evidence is held to their keys."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks import (
    facts_section,
    sections,
    server_sections,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import documents

from tests.unit.shared.evidence.typed import host_evidence, key_types

DEFAULTS = {
    name: (getattr(module, kind), getattr(module, name))
    for module in (sections, server_sections, facts_section, documents)
    for name, kind in module.__annotations__.items()
}


@pytest.mark.parametrize("name", DEFAULTS)
def test_a_default_has_every_key_of_its_type(name):
    kind, default = DEFAULTS[name]
    assert default.keys() == key_types(kind).keys()


def test_a_misspelt_key_in_hand_written_evidence_is_refused():
    with pytest.raises(AssertionError, match=r"has no \.pulse\.services\[\]\.runing, \.redis\.lock"):
        host_evidence("web1", 0, {"pulse": {"services": {"beat": {"runing": True}}}, "redis": {"lock": []}})
