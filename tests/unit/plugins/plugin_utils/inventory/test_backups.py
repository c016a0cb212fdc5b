"""`up` says when the daily backups never leave their host."""

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.backups import warn_of_local_backups


@pytest.mark.parametrize(
    ("backup", "notes"), [({"at": "03:15"}, 1), ({}, 0), ({"command": "true"}, 0), ({"directory": "/nas"}, 0)]
)
def test_only_backups_without_another_place_get_a_note(backup, notes):
    assert len(warn_of_local_backups({"stack_backup": backup}, "h1")) == notes
