"""What the last run has declared in RabbitMQ, and this one does not, is deleted or named."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import document
from ansible_collections.rabbitry.stack.plugins.modules import definitions


def declared(*vhosts):
    permissions = [{"vhost": vhost, "configure": ".*", "write": ".*", "read": ".*"} for vhost in vhosts]
    return {
        "vhosts": [{"name": "reports"}, {"name": "payroll"}, {"name": "other"}],
        "users": [{"name": "analyst", "password": "word", "tags": [], "permissions": permissions}],
    }


@pytest.mark.parametrize(("now", "named"), [(["reports"], 1), (["reports", "payroll"], 0)])
def test_a_stack_names_a_removed_permission_and_not_one_that_was_given_by_hand(tmp_path, now, named):
    ledger, exported = Ledger("rabbitmq", tmp_path), document(declared("reports", "payroll", "other"))
    definitions.record(ledger, "", declared("reports", "payroll"), exported)
    params = {"definitions": declared(*now), "prune": False, "remove_unlisted": False, "username": "admin"}
    broker = SimpleNamespace(username="admin")
    pruning, staying = definitions.deletions(broker, SimpleNamespace(params=params), ledger, exported)
    assert not pruning.changes and len(staying) == named
    assert all("payroll" in name and "analyst" in name for name in staying)
    notes = definitions.notes(SimpleNamespace(params={**params, "plugins": []}), staying)
    assert ["payroll" in note.message and "stack_prune" in note.message for note in notes] == [True] * named


@pytest.mark.parametrize(("is_role_alone", "warnings"), [(False, 1), (True, 60)])
def test_a_stack_warns_once_of_all_that_another_application_has_left(is_role_alone, warnings):
    params = {"remove_unlisted": is_role_alone, "plugins": []}
    staying = [f"queue `celery_delayed_{number}`" for number in range(60)]
    assert len(definitions.notes(SimpleNamespace(params=params), staying)) == warnings
