"""Reading and changing a broker over HTTP: waiting, refused logins, errors in one sentence."""

from __future__ import annotations

import html
import ssl
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import SUDO
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import definitions
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.broker import (
    Broker,
    BrokerError,
    LoginRefused,
    administrator_password,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.definitions import compare
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import Management
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority

from tests.unit.shared.servers.management_api import READY, Api, Commands, api, broker

__all__ = ["api"]


def test_an_api_that_is_still_starting_is_waited_for(api: Api) -> None:
    api.answers = [(404, None), (503, {"error": "not yet"}), READY]
    assert broker(api.url).read(5) == READY[1]
    assert len(api.requests) == 3


def test_an_api_that_never_comes_is_named_with_the_time_waited() -> None:
    with pytest.raises(BrokerError, match=r"no answer from http://127\.0\.0\.1:9 \(.*\) after 0\.2 s"):
        broker("http://127.0.0.1:9").read(0.2)


def test_a_login_refused_during_boot_is_tried_again_when_the_node_is_up(api: Api) -> None:
    api.answers = [(401, {"error": "not_authorized", "reason": "Login failed"}), READY]
    commands = Commands()
    assert broker(api.url, commands).read_after_start(30) == READY[1]
    assert commands.ran == [["ctl", "--quiet", "await_startup", "--timeout", "30"]]


def test_a_certificate_that_was_replaced_is_read_at_once(api: Api, tmp_path: Path) -> None:
    """RabbitMQ was started with a file that was wrong then; by itself it looks again after two minutes."""
    ca, context = authority.new_ca(), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)

    def use(pair: authority.Pair) -> None:
        (tmp_path / "pem").write_text(pair.certificate + pair.key)
        context.load_cert_chain(tmp_path / "pem")

    class Rereading(Commands):
        def __call__(self, words: list[str]) -> tuple[int, str, str]:
            use(authority.issue(ca, "db", []))
            return super().__call__(words)

    use(ca)
    api.socket = context.wrap_socket(api.socket, server_side=True)
    commands = Rereading()
    url = api.url.replace("http:", "https:")
    node = Broker(Management(url, "admin", "pw", trusted=ca.certificate), "admin", commands, "ctl")
    assert node.read(5) == READY[1]
    assert commands.ran == [["ctl", "--quiet", "eval", "ssl:clear_pem_cache()."]]


def test_a_login_that_stays_refused_is_named(api: Api) -> None:
    api.answers = [(401, {"error": "not_authorized", "reason": "Login failed"})]
    with pytest.raises(
        LoginRefused, match=r"user `admin` cannot log in to http://.*: HTTP 401: Login failed"
    ) as caught:
        broker(api.url).read_after_start(5)
    assert caught.value.hint == f"{SUDO}rabbitmqctl authenticate_user admin"


def test_another_error_is_the_brokers_own_sentence(api: Api) -> None:
    api.answers = [(500, {"error": "bad", "reason": "the disk is gone"})]
    with pytest.raises(BrokerError, match="refused a request of user `admin`: HTTP 500: the disk is gone"):
        broker(api.url).read(5)


def test_a_command_that_fails_brings_its_last_lines(api: Api) -> None:
    with pytest.raises(BrokerError, match="`rabbitmqctl import_definitions` exited with status 69") as caught:
        broker(api.url, Commands(69)).import_document("/etc/d.json")
    assert caught.value.log == ["first", "last"]


def test_changes_are_sent_in_one_document_and_old_vhosts_and_users_one_by_one(api: Api) -> None:
    api.answers = [*[(204, None)] * 3, (200, [])]
    declared = {
        "vhosts": [{"name": "a/b", "default_queue_type": "quorum"}, {"name": "new"}],
        "users": [{"name": "admin", "password": "pw", "tags": ["administrator"]}],
    }
    exported = {
        "vhosts": [{"name": "a/b", "default_queue_type": "classic"}],
        "users": [{"name": "guest", "password_hash": "", "tags": []}],
    }
    broker(api.url).send(declared, compare(declared, exported))
    loaded, vhost, guest, _ = api.requests
    assert loaded[:2] == ("POST", "/api/definitions")
    assert [one["name"] for one in loaded[2]["vhosts"]] == ["a/b", "new"]
    assert [one["name"] for one in loaded[2]["users"]] == ["admin"]
    assert vhost == ("PUT", "/api/vhosts/a%2Fb", {"default_queue_type": "quorum"})
    assert guest == ("DELETE", "/api/users/guest", None)


def test_an_old_broker_is_asked_for_its_vhosts_too(api: Api) -> None:
    vhosts = [{"name": "app", "metadata": {"default_queue_type": "quorum"}}]
    api.answers = [(200, {"vhosts": [{"name": "app"}]}), (200, vhosts)]
    assert broker(api.url).read(5) == {"vhosts": vhosts}


@pytest.mark.parametrize("url", ["amqp://h:1", "127.0.0.1:15672", "http://"])
def test_a_url_that_is_not_http_is_refused(url: str) -> None:
    with pytest.raises(ValueError, match="is not of the form http://host:port"):
        Management(url, "u", "p")


def test_only_a_declared_administrator_can_compare() -> None:
    users = [{"name": "admin", "password": "x", "tags": ["administrator"]}, {"name": "app", "password": "y"}]
    assert administrator_password({"users": users}, "admin") == "x"
    with pytest.raises(BrokerError, match="user `app` has no tag `administrator`"):
        administrator_password({"users": users}, "app")
    with pytest.raises(BrokerError, match="user `gone` is not among the declared users"):
        administrator_password({"users": users}, "gone")


def test_what_follows_a_tool_has_a_connection_of_its_own(api: Api) -> None:
    node = broker(api.url)
    node.get("/api/overview")
    node.tool("rabbitmq-plugins", "set", "rabbitmq_management")
    node.delete("/api/users/guest")
    assert [method for method, *_ in api.requests] == ["GET", "DELETE"]
    assert api.connections == 2


def test_a_cluster_that_lacks_a_node_gets_queues_one_by_one(api: Api) -> None:
    """RabbitMQ 3.10 answers 204 to a document, and has skipped its queues."""
    queue = {"vhost": "/", "name": "a/b", "durable": True, "auto_delete": False, "arguments": {}}
    ends = {"vhost": "/", "source": "tasks", "destination": "a/b", "destination_type": "queue"}
    parts = {"queues": [queue], "bindings": [{**ends, "routing_key": "#", "arguments": {}}]}
    api.answers = [(204, None), (200, [{"name": "a", "running": True}, {"name": "b", "running": False}])]
    api.answers += [(201, None)]
    broker(api.url).load(parts)
    shape = {"durable": True, "auto_delete": False, "arguments": {}}
    assert api.requests[2:] == [
        ("PUT", "/api/queues/%2F/a%2Fb", shape),
        ("POST", "/api/bindings/%2F/e/tasks/q/a%2Fb", {"routing_key": "#", "arguments": {}}),
    ]
    api.requests, api.answers = [], [(204, None), (200, [{"name": "a", "running": True}])]
    broker(api.url).load(parts)
    assert len(api.requests) == 2


UNREACHED = (
    "Error: unable to perform an operation on node 'rabbit@a'.\n  * connected to epmd (port 4369) on a\n"
)
BUSY = (69, "", f"{UNREACHED}  * node rabbit@a up, 'rabbit' application running\n")
SLOW = (69, "", f"{UNREACHED}  * TCP connection succeeded but Erlang distribution failed \n")
DOWN = (69, "", f"{UNREACHED}  * epmd reports: node 'rabbit' not running at all\n")


def with_tool_answers(answers: list[tuple[int, str, str]]) -> Broker:
    api = Management("http://127.0.0.1:1", "admin", "x")
    return Broker(api, "admin", lambda command: answers.pop(0), "/usr/sbin/rabbitmqctl")


def test_a_tool_runs_again_when_a_running_node_was_too_busy_for_its_connection() -> None:
    assert with_tool_answers([BUSY, SLOW, (0, "ok", "")]).tool("rabbitmqctl", "status") == "ok"


@pytest.mark.parametrize("failures", [[DOWN], [BUSY] * 3, [SLOW] * 3])
def test_a_node_that_is_down_or_stays_busy_is_an_error(failures: list[tuple[int, str, str]]) -> None:
    answers = [*failures, (0, "ok", "")]
    with pytest.raises(BrokerError, match="`rabbitmqctl status` exited with status 69"):
        with_tool_answers(answers).tool("rabbitmqctl", "status")
    assert len(answers) == 1


def test_a_refused_object_is_named_with_the_brokers_reason_as_plain_text(api: Api) -> None:
    reason = html.escape(r'<<"Validation failed\n\n<<\"5000\">> is not a valid maximum length\n">>')
    refusal = (400, {"error": "bad_request", "reason": reason})
    api.answers = [refusal, (204, None), refusal]
    policy = {"vhost": "app", "pattern": "x", "definition": {"max-length": "5000"}}
    declared = {"policies": [{**policy, "name": "good"}, {**policy, "name": "long"}]}
    with pytest.raises(BrokerError) as caught:
        broker(api.url).send(declared, definitions.compare(declared, {}))
    assert "policy `long`" in caught.value.message and "`stack_policies`" in caught.value.hint
    assert caught.value.message.endswith(': Validation failed "5000" is not a valid maximum length')


@pytest.mark.parametrize(
    ("count", "requests"),
    [
        (20, [{"vhosts": 20, "users": 20, "queues": 20, "bindings": 20}]),
        (21, [{"vhosts": 20}, {"vhosts": 1}, {"users": 21}, {"queues": 20}, {"queues": 1}, {"bindings": 21}]),
    ],
)
def test_a_large_document_is_sent_in_portions_that_end_in_time(count: int, requests: list[dict]) -> None:
    api = Mock(**{"request.return_value": [{"running": True}]})
    parts = {kind: [{}] * count for kind in ("vhosts", "users", "queues", "bindings")}
    Broker(api, "admin", Commands(), "ctl").load(parts)
    sent = [call.args[2] for call in api.request.call_args_list if call.args[0] == "POST"]
    assert [{kind: len(entries) for kind, entries in one.items()} for one in sent] == requests
