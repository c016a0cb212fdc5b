"""Deleting the data of one removed application leaves that of others, and no trace in the ledgers."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.records import seal
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.uninstall import application_data

from tests.unit.shared.hosts.packed_calls import in_child


def test_only_its_directories_go_and_the_host_stays_sealed(tmp_path: Path) -> None:
    root = tmp_path / "ledger"
    ledger = Ledger("celery_app-shop", root)
    for name in ("data-shop", "beat-shop", "data-shop2"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "file").touch()
        ledger.record("directory", str(tmp_path / name), created=True)
    ledger.save()
    seal.seal("local", "digest", root)
    in_child(application_data.delete, name="shop", ledgers=str(root))
    assert [path.parent.name for path in tmp_path.glob("*/file")] == ["data-shop2"]
    left = [Path(one["name"]).name for one in Ledger("celery_app-shop", root).entries]
    assert left == ["ledger", "data-shop2"]
    assert seal.current(root) == {"env": "local", "digest": "digest"}
