"""Asks RabbitMQ for its figures, by the management API or by AMQP: alarms, nodes, queues and consumers."""

from __future__ import annotations

import functools
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from typing import Any
from urllib.parse import quote

from ... import from_json
from ...rabbitmq import management_api
from ...rabbitmq.amqp import AmqpError, Connection
from ...rabbitmq.management_api import Management
from ...redis.queues import TICKS
from ...stack.broker_figures import INTERNAL_QUEUES, BrokerAnswer, Consumer, Node, Queue
from ...stack.model import App, Endpoint
from ..sections.rabbitmq import ApiList
from .question import Question

TIMEOUT = 2.0
# The answer to /api/consumers of a broker that collects no statistics.
NO_STATISTICS = 400
DELAYED = "celery_delayed_"
PRODUCTS = ("rabbitmq", "erlang", "lavinmq")
# The states of a queue whose process does not answer.
DOWN = ("down", "stopped", "crashed")
# The keys of a queue in the API that are fields of Queue.
SAME_NAMES = ("vhost", "name", "type", "leader", "members", "online")
ALARMS = {"mem_alarm": "memory", "disk_free_alarm": "disk"}


class NoAnswer(Exception):
    """Raised when the broker gives no usable answer; `answer` has the message and any HTTP status."""

    def __init__(self, message: str, status: int = 0) -> None:
        super().__init__(message)
        self.answer = BrokerAnswer(fault=message, status=status)


class PortClosed(NoAnswer):
    """Raised when the management API refuses connections."""


def by_api(
    api: Management,
    vhosts: Collection[str],
    apps: Sequence[App] = (),
    connect: Callable[[str], Connection] | None = None,
) -> BrokerAnswer:
    """Read RabbitMQ's versions, memory and disk (in bytes), alarms, queues and consumers from its management
    API. Raises NoAnswer.

    Queues, consumers and numbers of delayed messages ({vhost: count}) are those of ``vhosts``. A queue that
    none of the `apps` declares has `for_tasks`, if messages wait in it without a consumer. `connect` opens
    an AMQP connection to a vhost.
    """
    place = api.url.partition("//")[2]

    def get(path: str, *expect: int) -> Any:
        try:
            return api.request("GET", f"/api/{path}")
        except management_api.ManagementError as error:
            if error.status in expect:
                return error.answer
            message = f"the management API answers {error.status} to user `{api.username}`"
            raise NoAnswer(message, status=error.status) from error
        except management_api.Unreachable as error:
            cause = error.__cause__
            if isinstance(cause, ConnectionRefusedError):
                raise PortClosed(f"the management API refuses connections at {place}") from None
            raise NoAnswer(f"the management API does not answer at {place}: {cause}") from error

    with closing(api):
        overview, nodes = get("overview"), get("nodes")
        # LavinMQ has no health checks.
        health = get("health/checks/alarms", 503, 404)
        alarms = health.get("alarms", []) if isinstance(health, dict) else []
        queues, consumers, lists_consumers = [], [], True
        for vhost in vhosts:
            path = quote(vhost, safe="")
            queues += all_queues(lambda asked: _entries(get(asked, 404)), f"queues/{path}", nodes)
            listed = get(f"consumers/{path}", 404, NO_STATISTICS)
            lists_consumers &= isinstance(listed, list) or "bad_request" not in str(listed)
            consumers += _entries(listed)
        counts = consumer_counts(consumers)
        shown = [queue_figures(queue, counts) for queue in queues if _is_listed(queue)]
        _classify(api, shown, queues, apps)
        _weigh_dead_letters(api, shown, apps)
    return BrokerAnswer(
        versions={name: overview[key] for name in PRODUCTS if (key := f"{name}_version") in overview},
        alarms=sorted(set(map(_alarm_name, alarms))),
        nodes=[node_figures(node, alarms) for node in nodes],
        queues=shown,
        delayed={vhost: _delayed_count(queues, vhost, connect) for vhost in vhosts},
        consumers=[*map(_consumer, consumers)] if lists_consumers else None,
    )


def _consumer(entry: Mapping[str, Any]) -> Consumer:
    peer = (entry.get("channel_details") or {}).get("peer_port", 0)
    return Consumer(entry["queue"]["vhost"], entry["queue"]["name"], peer, entry.get("prefetch_count", 0))


def all_queues(get: Callable[[str], list[Any]], path: str, nodes: ApiList) -> list[Any]:
    """The queues that the API lists at `path`, with their totals unless they are down.

    The list with totals lacks the classic queues of a node that was killed or cut off.
    """
    queues = get(f"{path}?disable_stats=true&enable_queue_totals=true")
    if all(node.get("running") for node in nodes):
        return queues
    listed = {(queue["vhost"], queue["name"]) for queue in queues}
    down = (queue for queue in get(f"{path}?disable_stats=true") if queue.get("state") in DOWN)
    return [*queues, *(queue for queue in down if (queue["vhost"], queue["name"]) not in listed)]


def _alarm_name(alarm: Mapping[str, str]) -> str:
    return alarm["resource"].replace("_", " ")


def _classify(api: Management, shown: list[Queue], queues: list[Any], apps: Sequence[App]) -> None:
    """Mark each unknown queue in `shown` that has messages and no consumer: `for_tasks` if it is meant for
    tasks, `expires` if its messages expire. `queues` are the management API's full entries.
    """
    known = {(app.vhost, name) for app in apps for name in (*app.queues, app.dead_letters)}
    whole = {(queue["vhost"], queue["name"]): queue for queue in queues}
    purposes = Purposes(api, queues, [app.exchange for app in apps])
    for queue in shown:
        place = queue.vhost, queue.name
        is_ours = place in known or queue.name.startswith(INTERNAL_QUEUES)
        if queue.ready and not queue.consumers and not is_ours:
            queue.expires = expires(whole[place])
            with suppress(management_api.ApiError):  # the account of a managed broker may not read policies
                queue.for_tasks = purposes.is_for_tasks(whole[place])


def _weigh_dead_letters(api: Management, shown: list[Queue], apps: Sequence[App]) -> None:
    """Set `bytes` on each dead-letter queue in `shown` that has a limit, since that also limits its size."""
    limited = {(app.vhost, app.dead_letters) for app in apps if app.dead_letter_limit}
    for queue in (one for one in shown if one.ready and (one.vhost, one.name) in limited):
        with suppress(management_api.ApiError):
            answer = api.statistics(queue.vhost, queue.name, "message_bytes")
            queue.bytes = answer.get("message_bytes", 0)


def _entries(answer: Any) -> list[Any]:
    """The list in a management API's answer about a vhost; [] if the answer is an error, as for a missing
    vhost.
    """
    return answer if isinstance(answer, list) else []


def _delayed_count(queues: ApiList, vhost: str, connect: Callable[[str], Connection] | None) -> int:
    """How many messages wait for a countdown. The API's figures are seconds old, so AMQP confirms them."""
    listed = {
        queue["name"]: queue.get("messages", 0)
        for queue in queues
        if queue["vhost"] == vhost and queue["name"].startswith(DELAYED)
    }
    if connect and any(listed.values()):
        # The monitor of a managed broker may have no right to AMQP.
        with suppress(AmqpError, OSError), connect(vhost) as connection:
            return sum((connection.count(name) or (0, 0))[0] for name in listed)
    return int(sum(listed.values()))


def _is_listed(queue: Mapping[str, Any]) -> bool:
    return not queue["name"].startswith(DELAYED) and not queue.get("exclusive", False)


def consumer_counts(consumers: ApiList) -> Counter[tuple[str, str]]:
    """Count the consumers of each (vhost, queue) in the answer of /api/consumers."""
    return Counter((consumer["queue"]["vhost"], consumer["queue"]["name"]) for consumer in consumers)


def queue_figures(queue: Mapping[str, Any], consumers: Counter[tuple[str, str]]) -> Queue:
    """The figures of a queue in the answer of /api/queues."""
    is_down = queue.get("state") in DOWN and "messages_ready" not in queue
    counts = {
        "ready": queue.get("messages_ready"),
        "unacknowledged": queue.get("messages_unacknowledged"),
        "consumers": consumers[queue["vhost"], queue["name"]],
        "down_on": (queue.get("node") or "its node") if is_down else "",
    }
    return from_json.read(Queue, {key: queue.get(key) for key in SAME_NAMES} | counts)


def expires(queue: Mapping[str, Any]) -> bool:
    """Whether a queue in the answer of /api/queues is a stream or has a message TTL, so needs no consumer."""
    settings = {*(queue.get("arguments") or ()), *(queue.get("effective_policy_definition") or ())}
    return queue.get("type") == "stream" or not settings.isdisjoint(("x-message-ttl", "message-ttl"))


def node_figures(node: Mapping[str, Any], alarms: ApiList = ()) -> Node:
    """The figures of a node in the answer of /api/nodes; the health check's `alarms` are seconds newer."""
    raised = [_alarm_name(alarm) for alarm in alarms if alarm.get("node") == node["name"]]
    own = {"running": bool(node.get("running")), "alarms": raised or alarms_of([node])}
    return from_json.read(Node, {**node, **own})


def alarms_of(nodes: ApiList) -> list[str]:
    """The alarms that the nodes in the answer of /api/nodes have raised."""
    return [name for flag, name in ALARMS.items() if any(node.get(flag) for node in nodes)]


def broker_at(end: Endpoint, question: Question) -> BrokerAnswer:
    """Read the figures of the RabbitMQ whose management API is at `end`, as `by_api` does, and add the
    consumers that the API does not list yet. Raises NoAnswer.
    """
    vhosts = [app.vhost for app in question.stack.apps]
    same_node = (broker.amqp for broker in question.stack.brokers if broker.management == end)
    amqp = next(same_node, question.stack.endpoints.amqp)
    connect = functools.partial(_for_counting, question, amqp) if amqp else None
    answer = by_api(question.management(end, "monitor", TIMEOUT), vhosts, question.stack.apps, connect)
    try:
        if amqp:
            _add_new_consumers(answer, amqp, question)
    except (AmqpError, OSError) as error:
        # The monitor of a managed broker may have no right to AMQP.
        if answer.consumers is None:
            raise NoAnswer(
                f"RabbitMQ has no statistics, and its consumers cannot be counted over AMQP: {error}"
            ) from error
    return answer


def _for_counting(question: Question, end: Endpoint, vhost: str) -> Connection:
    """Log in as the application, if this host has its password: the monitor has no right to any queue, and
    newer brokers ask for one before they count.
    """
    accounts = (app.account for app in question.stack.apps if app.vhost == vhost)
    known = (
        (one.username, question.secrets[one.secret]) for one in accounts if one.secret in question.secrets
    )
    login = next(known, None) or question.login("monitor")
    return Connection(end.host, end.port, *login, vhost, timeout=TIMEOUT, context=question.context(end))


def _add_new_consumers(answer: BrokerAnswer, end: Endpoint, question: Question) -> None:
    """Count by AMQP the consumers of each queue for which the management API lists fewer than it has workers,
    or more; of every queue if the API lists none.

    The API lists a consumer up to five seconds late, and a worker replaces its consumers while it receives
    countdown tasks (the patch `countdown_prefetch`). The port of such a consumer is unknown. A quorum queue
    also counts the cancelled consumers that still hold tasks, so at most one is added for each worker.
    """
    for app in question.stack.apps:
        vhost, workers = app.vhost, Counter(name for worker in app.workers for name in worker.queues)
        own, is_listed = answer.queues_of(vhost).values(), answer.consumers is not None
        short = [queue for queue in own if not is_listed or 0 < workers[queue.name] != queue.consumers]
        if not short:
            continue
        with _for_counting(question, end, vhost) as connection:
            for queue in short:
                _, counted = connection.count(queue.name) or (0, 0)
                listed = queue.consumers if is_listed else counted
                queue.consumers = min(listed, max(counted, workers[queue.name]))
                if (count := min(counted, workers[queue.name]) - queue.consumers) > 0:
                    answer.consumers = [*(answer.consumers or ()), *[Consumer(vhost, queue.name)] * count]
                    queue.consumers += count


def managed_broker(question: Question, end: Endpoint) -> BrokerAnswer:
    """Read the figures of a managed RabbitMQ from its management API, or else by AMQP at `end`, as far as the
    accounts may read them. Raises NoAnswer.

    What they may not is left out, and `left_out` says why. Nothing tells which worker has which connection:
    there may be a proxy between them.
    """
    management = question.stack.endpoints.management
    reason = "`stack_broker_api_url` is empty"
    if question.stack.found:
        reason = "AMQP does not show them; `rabbitmqctl status` and `rabbitmqctl list_queues` do"
    if management:
        try:
            answer = broker_at(management, question)
            # LavinMQ tells its memory and disk to administrators only.
            nodes = [node for node in answer.nodes if node.mem_limit or not node.running]
            return replace(answer, nodes=nodes, consumers=None)
        except NoAnswer as error:
            reason = str(error)
    try:
        found = queues_by_amqp(question, end)
    except (AmqpError, OSError) as error:
        raise NoAnswer(f"RabbitMQ at {end.host}:{end.port} gives no answer: {error}") from error
    return BrokerAnswer(queues=found, left_out=reason)


def queues_by_amqp(question: Question, end: Endpoint) -> list[Queue]:
    """Count the ready messages and the consumers of the applications' queues by AMQP, without the API.

    Every account of an application may ask this way. Raises AmqpError and OSError.
    """
    found: list[Queue] = []
    for of_app in question.per_app():
        app, place = of_app.app, (end.host, end.port)
        login = (*of_app.login("app"), app.vhost)
        with Connection(*place, *login, timeout=TIMEOUT, context=question.context(end)) as broker:
            of_stack = () if app.servers_only else (app.dead_letters, TICKS)
            for name in (*question.chosen_by(app).queues, *of_stack):
                try:
                    counted = broker.count(name)
                except AmqpError as error:
                    raise AmqpError(error.code, f"the queue `{name}` cannot be counted: {error}") from error
                if counted:
                    kind = "" if question.stack.found or name in app.of_another_type else app.queue_type
                    found.append(Queue(app.vhost, name, kind, ready=counted[0], consumers=counted[1]))
    return found


class Purposes:
    """Decides whether a queue is for tasks or needs no consumer; `exchanges` are the applications' own."""

    def __init__(self, api: Management, queues: ApiList, exchanges: Iterable[str]) -> None:
        self._get = functools.cache(lambda path: api.request("GET", f"/api/{path}"))
        self._queues = list(queues)
        self._exchanges = {"", *exchanges}

    def is_for_tasks(self, queue: Mapping[str, Any]) -> bool:
        """Whether a queue is for tasks, and not for dead letters, replies, events, a stream or delayed
        messages. Raises ApiError.
        """
        delays = {"x-message-ttl", "x-dead-letter-exchange"} <= set(queue.get("arguments") or ())
        if delays or queue.get("type") == "stream" or queue.get("auto_delete"):
            return False
        vhost = quote(queue["vhost"], safe="")
        settings = [policy["definition"] for policy in self._get(f"policies/{vhost}")]
        settings += [
            {key[2:]: value for key, value in one["arguments"].items()}
            for one in self._queues
            if one.get("arguments") and one["vhost"] == queue["vhost"] and one["name"] != queue["name"]
        ]
        dead = {
            arguments["dead-letter-exchange"] for arguments in settings if "dead-letter-exchange" in arguments
        }
        if "" in dead and queue["name"] in {
            arguments.get("dead-letter-routing-key") for arguments in settings
        }:
            return False
        bindings = self._get(f"bindings/{vhost}")
        own = (
            binding
            for binding in bindings
            if (binding["destination_type"], binding["destination"]) == ("queue", queue["name"])
        )
        sources = {binding["source"] for binding in own} - {""}
        # Celery binds each queue for tasks to an exchange, to which retried tasks are dead-lettered too.
        return bool(sources) and not sources & (dead - self._exchanges)
