"""What the last run has declared in RabbitMQ, and this one does not, is deleted or named."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import declared as drift
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import grants
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.broker import Broker
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.definitions import compare
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import document, hash_password
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.modules import broker, definitions

ALL = {"configure": ".*", "write": ".*", "read": ".*"}
TOPIC = {"vhost": "reports", "exchange": "logs", "write": "^eu", "read": ".*"}


def user(name, *vhosts, rights=ALL, **more):
    permissions = [{"vhost": vhost, **rights} for vhost in vhosts]
    return {"name": name, "password": "word", "permissions": permissions, **more}


def declared(*users, vhosts=("reports", "payroll")):
    return {"vhosts": [{"name": name} for name in vhosts], "users": [user("admin", *vhosts), *users]}


class Api(Broker):
    """A broker that has `exported`, and a connection of `analyst` to each virtual host."""

    def __init__(self, exported):
        super().__init__(SimpleNamespace(), "admin", None, "")
        self.exported, self.deleted = exported, []

    def read(self, seconds):
        return self.exported

    def _request(self, method, path, body=None):
        self.deleted += [path.removeprefix("/api/").partition("?")[0]] if method == "DELETE" else []
        return [{"name": vhost, "user": "analyst", "vhost": vhost} for vhost in ("reports", "payroll")]


def params_of(now, folder, **more):
    plain = {"username": "admin", "url": "", "timeout": 0, "prune": False, "remove_unlisted": False}
    return {**plain, "left_alone": [], "definitions": now, "ledgers": folder, **more}


def run_twice(folder, before, now, exported, **more):
    """Declare `before`, then `now` in a run that fails and in another, and revoke at its end."""
    for one in (before, now, now):
        definitions.record(
            SimpleNamespace(params=params_of(one, folder)), Ledger("rabbitmq", folder), exported, []
        )
    api = Api(exported)
    assert broker.revoke(api, params_of(now, folder, **more), True) and not api.deleted
    return broker.revoke(api, params_of(now, folder, **more), False), api.deleted


@pytest.mark.parametrize(
    ("now", "deleted"),
    [
        ([user("analyst", "reports", "payroll", topic_permissions=[TOPIC])], []),
        ([], ["users/analyst", "connections/reports", "connections/payroll"]),
        (
            [user("analyst", "reports", topic_permissions=[TOPIC])],
            ["permissions/payroll/analyst", "connections/payroll"],
        ),
        (
            [user("analyst", "reports", "payroll")],
            ["topic-permissions/reports/analyst", "connections/reports"],
        ),
    ],
)
def test_what_is_no_longer_declared_is_taken_back_with_its_connections(tmp_path, now, deleted):
    before = declared(user("analyst", "reports", "payroll", topic_permissions=[TOPIC]))
    exported = document(before)
    result, found = run_twice(tmp_path, before, declared(*now), exported)
    assert (found, result["changed"], result["notes"]) == (deleted, bool(deleted), [])
    assert Ledger("rabbitmq", tmp_path).find("definitions", "rabbitmq")["former"] == {}


def test_access_is_named_before_the_later_step_deletes_it(tmp_path):
    before, ledger = declared(user("analyst", "reports")), Ledger("rabbitmq", tmp_path)
    exported = document(before)
    definitions.record(SimpleNamespace(params=params_of(before, tmp_path)), ledger, exported, [])

    def remarks(now):
        module = SimpleNamespace(params=params_of(now, tmp_path))
        pruning, _ = definitions.deletions(Api(exported), module, ledger, exported)
        return definitions.outcome(module, ledger, exported, [], [], pruning)["remarks"]

    assert remarks(before) == []
    assert remarks(declared()) == ["the inventory no longer has the user `analyst`, so this run deletes that"]


def test_a_forgotten_user_is_known_by_its_salt_and_what_others_made_stays(tmp_path, monkeypatch):
    now = declared(user("analyst", "reports"))
    exported = document(declared(user("analyst", "reports", "payroll"), user("old"), user("eve", "payroll")))
    exported["users"][-1]["password_hash"] = hash_password("word", b"salt")
    result, deleted = run_twice(tmp_path, now, now, exported)
    assert deleted == ["users/old"]
    (note,) = result["notes"]
    assert "rabbitmqctl clear_permissions -p payroll analyst" in note["hint"]
    monkeypatch.setattr(drift, "Management", lambda *_, **__: SimpleNamespace(definitions=lambda: exported))
    pairs = [("rabbitmq", Ledger("rabbitmq", tmp_path).find("definitions", "rabbitmq"))]
    (difference,), _ = drift.drift(pairs, {"username": "admin", "password": ""})
    assert difference["why"] == "the broker still has the removed user `old`"


def test_only_the_administrator_keeps_a_virtual_host_that_is_no_longer_declared(tmp_path):
    before, now = declared(user("monitor", "payroll")), declared(user("monitor"), vhosts=["reports"])
    assert run_twice(tmp_path, before, now, document(before))[1] == ["permissions/payroll/monitor"]


@pytest.mark.parametrize(("left_alone", "deleted"), [(["celery_worker-shop"], []), ([], ["users/a%20b"])])
def test_a_project_that_the_run_leaves_alone_keeps_its_login(tmp_path, monkeypatch, left_alone, deleted):
    (tmp_path / "celery-shop.env").write_text('CELERY_BROKER_URL="amqp://a%20b:word@h:5672/payroll"\n')
    monkeypatch.setattr(grants.logins, "__defaults__", (tmp_path,))
    before, now = declared(user("a b", "payroll")), declared(vhosts=["reports"])
    assert run_twice(tmp_path, before, now, document(before), left_alone=left_alone)[1] == deleted


@pytest.mark.parametrize(("is_role_alone", "deleted"), [(True, ["user `analyst`"]), (False, [])])
def test_the_role_alone_deletes_at_once_and_a_stack_at_its_end(tmp_path, is_role_alone, deleted):
    before, ledger = declared(user("analyst", "payroll")), Ledger("rabbitmq", tmp_path)
    definitions.record(SimpleNamespace(params=params_of(before, tmp_path)), ledger, document(before), [])
    module = SimpleNamespace(params=params_of(declared(), tmp_path, remove_unlisted=is_role_alone))
    pruning, staying = definitions.deletions(Api({}), module, ledger, document(before))
    assert ([str(change) for change in pruning.changes], staying) == (deleted, [])


@pytest.mark.parametrize(
    ("change", "closed"),
    [
        ({"rights": {**ALL, "configure": "^$", "read": "^x"}}, ["connections/reports"]),
        ({"topic_permissions": [TOPIC]}, ["connections/reports"]),
        ({"tags": []}, ["connections/reports", "connections/payroll"]),
        ({"rights": {**ALL, "configure": "^x"}}, []),
        ({"tags": ["impersonator", "monitoring"], "password": "new"}, []),
    ],
)
def test_connections_are_closed_only_for_a_lost_right(change, closed):
    first = {"rights": {**ALL, "configure": "^$"}, "tags": ["impersonator"]}
    api = Api(document(declared(user("analyst", "reports", **first))))
    now = declared(user("analyst", "reports", **first | change))
    api.send(now, compare(now, api.exported))
    assert api.deleted == closed


@pytest.mark.parametrize(("is_role_alone", "warnings"), [(False, 1), (True, 60)])
def test_a_stack_warns_once_of_all_that_another_application_has_left(is_role_alone, warnings):
    params = {"remove_unlisted": is_role_alone, "plugins": []}
    staying = [f"queue `celery_delayed_{number}`" for number in range(60)]
    assert len(definitions.notes(SimpleNamespace(params=params), staying)) == warnings
