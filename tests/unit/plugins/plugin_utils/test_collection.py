"""The checksum of the collection's code, whose change needs `up`."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils import collection


def test_an_edit_of_the_sample_is_no_change_of_the_roles(tmp_path, monkeypatch):
    monkeypatch.setattr(collection, "COLLECTION", tmp_path)
    sample, role = tmp_path / collection.SAMPLE / "tasks.py", tmp_path / "roles/celery_app/main.yml"
    sample.parent.mkdir(parents=True)
    checksums = []
    for path, text in ((role, "one"), (sample, "one"), (sample, "two"), (role, "two")):
        path.write_text(text)
        checksums.append(collection.checksum("roles"))
    assert checksums[0] == checksums[1] == checksums[2] != checksums[3]


@pytest.mark.parametrize("folder", ["playbooks", "playbooks/steps", "troubleshooting/rabbitmq/drained"])
def test_a_relative_path_means_the_same_in_each_of_our_playbooks(folder):
    loader = SimpleNamespace(get_basedir=lambda: str(collection.COLLECTION / folder))
    assert collection.resolve_inventory_path(loader, "../shop") == str(collection.COLLECTION / "shop")
