"""The evidence is built once from JSON, and hand-written evidence is held to the keys of its types."""

from __future__ import annotations

import json

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils import from_json
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.services import ServiceState
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.status import Status
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import serve
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.broker_figures import (
    BrokerAnswer,
    Node,
    Queue,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import documents

from tests.unit.shared.evidence.quick import quick
from tests.unit.shared.evidence.task_record import BROKEN, TASK, entry, work
from tests.unit.shared.evidence.typed import built, host_evidence, key_types


@pytest.mark.parametrize("name", documents.__annotations__)
def test_a_default_has_every_key_of_its_type(name):
    kind = getattr(documents, documents.__annotations__[name])
    assert getattr(documents, name).keys() == key_types(kind).keys()


def test_a_misspelt_key_in_hand_written_evidence_is_refused():
    with pytest.raises(AssertionError, match=r"has no \.pulse\.services\[\]\.runing, \.redis_details\.lock"):
        host_evidence("web1", 0, {"pulse": {"services": {"beat": {"runing": True}}}, "redis": {"lock": []}})


def test_a_status_arrives_from_its_host_as_it_was_collected():
    status = built(Status, quick(work=work({TASK: BROKEN}, [entry()])))
    sent = json.loads(json.dumps(status, default=serve.as_data))
    assert sent == from_json.as_data(status) == from_json.as_data(from_json.read(Status, sent))
    assert sent["services"]["stack-beat"]["from"] == status.services["stack-beat"].from_ == [40_001]


def test_what_a_server_does_not_know_is_read_as_the_default():
    node = {
        "name": "n",
        "disk_free": "unknown",
        "mem_used": 1.5e8,
        "being_drained": "undefined",
        "os_pid": "7",
    }
    assert from_json.read(Node, node) == Node("n", mem_used=150_000_000)
    answer = from_json.read(BrokerAnswer, {"queues": [{"name": "q", "leader": None}], "consumers": None})
    assert answer == BrokerAnswer(queues=[Queue(name="q")])


@pytest.mark.parametrize("data", [{"runing": True}, {"pid": "7"}, {"state": None}])
def test_a_strict_build_refuses_what_reading_leaves_out(data):
    assert from_json.read(ServiceState, data) == ServiceState()
    with pytest.raises(ValueError, match=f"`state.{next(iter(data))}`"):
        from_json.build(ServiceState, data, "state")


@pytest.mark.parametrize(("nodes", "error"), [([{}], "missing key"), (["n"], "not Node")])
def test_reading_names_a_part_that_is_no_dataclass(nodes, error):
    with pytest.raises(ValueError, match=error):
        from_json.read(BrokerAnswer, {"nodes": nodes})
