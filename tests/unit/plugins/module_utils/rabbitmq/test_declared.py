"""A broker has only what was declared when its definitions are those of the ledger, and no others."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import declared
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.definitions import digest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import Unreachable
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger

LOGIN = {"username": "admin", "password": "s3cret"}
EXPORTED = {"vhosts": [{"name": "app"}], "users": [{"name": "admin", "tags": ["administrator"]}]}
NAMES = {"vhosts": [["app"]], "users": [["admin"]]}


@pytest.mark.parametrize(
    ("exported", "has_only_declared"),
    [
        (EXPORTED, True),
        ({**EXPORTED, "users": []}, False),
        ({**EXPORTED, "users": [{"name": "admin", "tags": []}]}, False),
        ({**EXPORTED, "vhosts": [*EXPORTED["vhosts"], {"name": "other"}]}, False),
        (None, False),
    ],
)
def test_objects_are_compared_with_the_ledger(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    exported: dict[str, Any] | None,
    has_only_declared: bool,
) -> None:
    class Api:
        def __init__(self, *_: Any, **__: Any) -> None:
            pass

        def definitions(self) -> dict[str, Any]:
            if exported is None:
                raise Unreachable("no answer")
            return exported

    monkeypatch.setattr(declared, "Management", Api)
    assert not declared.has_only_declared(LOGIN, tmp_path), "nothing was declared yet"
    ledger = Ledger("rabbitmq", tmp_path)
    facts = {"url": "http://127.0.0.1:15672", "names": NAMES, "digest": digest(EXPORTED, NAMES)}
    ledger.record("definitions", "rabbitmq", **facts)
    ledger.save()
    assert declared.has_only_declared(LOGIN, tmp_path) is has_only_declared
