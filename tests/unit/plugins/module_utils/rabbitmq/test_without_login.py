"""A broker that is changed by rabbitmqctl: what is on its command line, and what needs an administrator."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import without_login
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.broker import BrokerError
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.definitions import compare
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import document


@pytest.fixture
def ran():
    return []


@pytest.fixture
def broker(tmp_path, ran):
    def run(words):
        file = Path(words[-1])
        ran.append((oct(file.stat().st_mode), json.loads(file.read_text())) if file.is_file() else words[2:])
        if "list_connections" in words:
            return 0, "pid\tuser\tvhost\n<rabbit@a.1.2.3>\tguest\t/\n", ""
        return 0, 'warning: the locale\n{"disk_nodes": ["rabbit@a"]}\n', ""

    (tmp_path / "definitions.json").touch()
    return without_login.BrokerWithoutLogin("http://a:1", run, "sh", {}, str(tmp_path / "definitions.json"))


def test_a_password_goes_as_a_hash_in_a_closed_file_that_does_not_stay(broker, ran, tmp_path):
    declared = {"users": [{"name": "shop", "password": "new"}]}
    broker.send(declared, compare(declared, {"users": [{"name": "guest"}]}))
    assert ran[:2] == [("0o100640", {"users": document(declared)["users"]}), ["delete_user", "--", "guest"]]
    assert ran[-1][:2] == ["close_connection", "<rabbit@a.1.2.3>"]
    assert [path.name for path in tmp_path.iterdir()] == ["definitions.json"]


def test_the_limits_of_a_vhost_are_cleared_once(broker, ran):
    exported = document({"vhosts": [{"name": "/", "limits": {"max-queues": 1, "max-connections": 1}}]})
    declared = {"vhosts": [{"name": "/"}]}
    broker.send(declared, compare(declared, exported))
    assert ran == [["clear_vhost_limits", "--vhost=/"]]


@pytest.mark.parametrize("path", ["/api/queues/shop/jobs", "/api/policies/shop/a%24b"])
def test_what_rabbitmqctl_cannot_do_safely_needs_an_administrator(broker, ran, path):
    with pytest.raises(BrokerError, match="`rabbitmq_admin_user` is empty"):
        broker.delete(path)
    assert ran == []


def test_rabbitmqctl_is_not_started_without_an_epmd(broker, ran, monkeypatch):
    monkeypatch.setattr(without_login.epmd, "has_node", lambda _: False)
    with pytest.raises(BrokerError, match="does not run"):
        broker.read(0)
    assert ran == []


def test_a_listed_node_outside_of_the_cluster_is_named(broker):
    broker.refuse_other_cluster(["rabbit@a"])
    with pytest.raises(BrokerError, match="`rabbit@b` of `rabbitmq_cluster_nodes`"):
        broker.refuse_other_cluster(["rabbit@a", "rabbit@b"])


def test_a_node_whose_export_fails_is_asked_without_its_global_parameters(monkeypatch):
    exported = {"exchanges": [], "vhosts": [{"name": "shop"}]}

    def run(words):
        if "export_definitions" in words:
            return 70, "", "** (FunctionClauseError) no function clause matching in JSON.Encoder.BitString"
        return 0, json.dumps({"result": "ok", "value": exported}), ""

    monkeypatch.setattr(without_login.epmd, "has_node", lambda _: True)
    broker = without_login.BrokerWithoutLogin("http://a:1", run, "sh", {"exchanges": []}, "/none")
    assert broker.read(0) == exported
