"""Collects the quick evidence of the broker: its alarms, nodes, queues and consumers."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from typing import Any
from urllib.parse import quote

from ..health.limits import INTERNAL_QUEUES
from ..model import BROKER, WATCHER
from ..rabbitmq import management_api
from ..rabbitmq.amqp import AmqpError, Connection
from ..redis import queues as redis_queues
from ..redis.client import NotReady, Refused
from . import rabbitmq, redis
from .question import Question

TIMEOUT = 2.0
DELAYED = "celery_delayed_"
PRODUCTS = ("rabbitmq", "erlang", "lavinmq")
# Of a quorum queue: the nodes that it is on.
MEMBERS = ("leader", "members", "online")


class NoAnswer(Exception):
    """A server gives no usable answer; the message is one sentence, `more` has its status or code."""

    def __init__(self, message: str, **more: int | str) -> None:
        super().__init__(message)
        self.answer: dict[str, Any] = {"fault": message, **more}


def broker(
    api: management_api.Management, vhosts: Collection[str], apps: Iterable[Mapping[str, Any]] = ()
) -> dict[str, Any]:
    """RabbitMQ by its management API: versions, memory and disk (bytes), alarms, queues, consumers.

    Queues, consumers and numbers of delayed messages ({vhost: count}) are those of ``vhosts``. A queue that
    none of the `apps` declares has "for_tasks", if messages wait in it without a consumer.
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
                raise NoAnswer(f"the management API refuses connections at {place}") from None
            raise NoAnswer(f"the management API does not answer at {place}: {cause}") from error

    try:
        overview, nodes = get("overview"), get("nodes")
        # LavinMQ has no health checks.
        health = get("health/checks/alarms", 503, 404)
        alarms = health.get("alarms", []) if isinstance(health, dict) else []
        queues, consumers = [], []
        for vhost in vhosts:
            path = quote(vhost, safe="")
            queues += _listed(get(f"queues/{path}?disable_stats=true&enable_queue_totals=true", 404))
            consumers += _listed(get(f"consumers/{path}", 404))
        shown = [_queue(queue, consumers) for queue in queues if _shown(queue)]
        _classify(api, shown, queues, list(apps))
        _weigh_dead_letters(api, shown, list(apps))
    finally:
        api.close()
    return {
        "versions": {name: overview[key] for name in PRODUCTS if (key := f"{name}_version") in overview},
        "alarms": sorted({alarm["resource"].replace("_", " ") for alarm in alarms}),
        "nodes": [_node(node) for node in nodes],
        "queues": shown,
        "delayed": {vhost: _delayed(queues, vhost) for vhost in vhosts},
        "consumers": [
            {
                "vhost": each["queue"]["vhost"],
                "queue": each["queue"]["name"],
                "peer": (each.get("channel_details") or {}).get("peer_port", 0),
                "prefetch": each.get("prefetch_count", 0),
            }
            for each in consumers
        ],
    }


def _classify(
    api: management_api.Management,
    shown: list[dict[str, Any]],
    queues: list[Any],
    apps: list[Mapping[str, Any]],
) -> None:
    """Set "for_tasks" where it matters, which takes further requests."""
    known = {(app["vhost"], name) for app in apps for name in (*app["queues"], f"{app['exchange']}.dead")}
    whole = {(one["vhost"], one["name"]): one for one in queues}
    purposes = rabbitmq.Purposes(api, queues, [app["exchange"] for app in apps])
    for queue in shown:
        place = queue["vhost"], queue["name"]
        is_ours = place in known or queue["name"].startswith(INTERNAL_QUEUES)
        if queue["ready"] and not queue["consumers"] and not is_ours:
            with suppress(management_api.ApiError):  # the account of a managed broker may not read policies
                queue["for_tasks"] = purposes.is_for_tasks(whole[place])


def _weigh_dead_letters(
    api: management_api.Management, shown: list[dict[str, Any]], apps: list[Mapping[str, Any]]
) -> None:
    """Set "bytes" for the queues of dead letters that have a limit, which is one of bytes too."""
    limited = {(app["vhost"], f"{app['exchange']}.dead") for app in apps if app.get("dead_letter_limit")}
    for queue in (one for one in shown if one["ready"] and (one["vhost"], one["name"]) in limited):
        path = f"{quote(queue['vhost'], safe='')}/{quote(queue['name'], safe='')}"
        with suppress(management_api.ApiError):
            queue["bytes"] = api.request("GET", f"/api/queues/{path}?columns=message_bytes").get(
                "message_bytes", 0
            )


def _listed(answer: Any) -> list[Any]:
    """The entries in an answer about a virtual host; [] for the error when it does not exist."""
    return answer if isinstance(answer, list) else []


def _delayed(queues: list[Any], vhost: str) -> int:
    delay_queues = (one for one in queues if one["vhost"] == vhost and one["name"].startswith(DELAYED))
    return sum(one.get("messages", 0) for one in delay_queues)


def _shown(queue: Mapping[str, Any]) -> bool:
    return not queue["name"].startswith(DELAYED) and not queue.get("exclusive", False)


def _queue(queue: Mapping[str, Any], consumers: list[Any]) -> dict[str, Any]:
    place = {"vhost": queue["vhost"], "name": queue["name"]}
    return {
        **place,
        "type": queue.get("type", ""),
        "ready": queue.get("messages_ready", 0),
        "unacknowledged": queue.get("messages_unacknowledged", 0),
        "consumers": sum(place == {key: each["queue"][key] for key in place} for each in consumers),
        **{key: queue[key] for key in MEMBERS if key in queue},
    }


def _node(node: Mapping[str, Any]) -> dict[str, Any]:
    numbers = ("mem_used", "mem_limit", "disk_free", "disk_free_limit", "fd_used", "fd_total", "uptime")
    flags = {name: bool(node.get(name)) for name in ("running", "being_drained")}
    return {"name": node["name"], **flags} | {name: node.get(name, 0) for name in numbers}


def broker_at(end: Mapping[str, Any], question: Question) -> dict[str, Any]:
    """What `broker` returns of the management API at an address of the stack."""
    vhosts = [app["vhost"] for app in question.stack["apps"]]
    answer = broker(question.management(end, "monitor", TIMEOUT), vhosts, question.stack["apps"])
    same_node = (one["amqp"] for one in question.stack["brokers"] if one["management"] == end)
    with suppress(AmqpError, OSError):  # the monitor of a managed broker may have no right to AMQP
        _add_new_consumers(answer, next(same_node, question.stack["endpoints"]["amqp"]), question)
    return answer


def _add_new_consumers(answer: dict[str, Any], end: Mapping[str, Any], question: Question) -> None:
    """Count by AMQP the consumers of each queue for which the management API lists fewer than it has workers.

    The API lists a consumer up to five seconds late, and a worker replaces its consumers while it receives
    countdown tasks (the patch `countdown_prefetch`). The port of such a consumer is unknown.
    """
    for app in question.stack["apps"]:
        vhost, workers = app["vhost"], Counter(name for one in app["workers"] for name in one["queues"])
        own = (one for one in answer["queues"] if one["vhost"] == vhost)
        if not (short := [one for one in own if one["consumers"] < workers[one["name"]]]):
            continue
        place, login = (end["host"], int(end["port"])), question.login("monitor")
        with Connection(*place, *login, vhost, timeout=TIMEOUT, context=question.context(end)) as connection:
            for queue in short:
                _, counted = connection.count(queue["name"]) or (0, 0)
                for _ in range(counted - queue["consumers"]):
                    answer["consumers"].append(
                        {"vhost": vhost, "queue": queue["name"], "peer": 0, "prefetch": 0}
                    )
                    queue["consumers"] += 1


def managed_broker(question: Question) -> dict[str, Any]:
    """What `broker` returns of a managed RabbitMQ, as far as the accounts may ask.

    What they may not is left out, and "left_out" says why. Nothing tells which worker has which connection:
    there may be a proxy between them.
    """
    management = question.stack["endpoints"]["management"]
    reason = "`stack_broker_api_url` is empty"
    if management:
        try:
            answer = broker_at(management, question)
            del answer["consumers"]
            # LavinMQ tells its memory and disk to administrators only.
            return {
                **answer,
                "nodes": [one for one in answer["nodes"] if one["mem_limit"] or not one["running"]],
            }
        except NoAnswer as error:
            reason = str(error)
    try:
        found = queues_by_amqp(question)
    except (AmqpError, OSError) as error:
        end = question.stack["endpoints"]["amqp"]
        raise NoAnswer(f"RabbitMQ at {end['host']}:{end['port']} gives no answer: {error}") from error
    return {"versions": {}, "alarms": [], "nodes": [], **found, "left_out": reason}


def queues_by_amqp(question: Question) -> dict[str, Any]:
    """{"queues", "delayed"} as `broker` returns them, without numbers that AMQP does not tell.

    Every account of an application may ask this way. Raises AmqpError and OSError.
    """
    end = question.stack["endpoints"]["amqp"]
    found = []
    for one in question.each():
        app, place = one.app, (end["host"], int(end["port"]))
        login = (*one.login("app"), app["vhost"])
        with Connection(*place, *login, timeout=TIMEOUT, context=question.context(end)) as broker:
            for name in [*app["queues"], f"{app['exchange']}.dead", redis_queues.TICKS]:
                try:
                    counted = broker.count(name)
                except AmqpError as error:
                    raise AmqpError(error.code, f"the queue `{name}` cannot be counted: {error}") from error
                if counted:
                    kind = "" if name in app.get("of_another_type", ()) else app["queue_type"]
                    numbers = {"ready": counted[0], "unacknowledged": 0, "consumers": counted[1]}
                    found.append({"vhost": app["vhost"], "name": name, "type": kind, **numbers})
    return {"queues": found, "delayed": {}}


def queues_in_redis(question: Question) -> dict[str, Any]:
    """What `broker` returns, where Redis is the broker; {} without an answer, which `backend` reports."""
    try:
        with redis.session(question, question.redis) as session:
            answer = redis_queues.answer(session, question.stack["apps"])
            with suppress(Refused):  # the account of a managed Redis may not scan
                for app in question.stack["apps"]:
                    answer["queues"] += redis_queues.undeclared(session, app)
            return {"versions": {}, "alarms": [], "nodes": [], **answer}
    except (NotReady, Refused):
        return {}


def ask(question: Question) -> tuple[dict[str, Any] | None, Mapping[str, Any] | None]:
    """(the answer of this host's broker or {"fault": sentence}, the address of the API that answered).

    A host with workers and a watcher asks the first broker that answers; other hosts return (None, None).
    """
    brokers = [one["management"] for one in question.stack["brokers"]]
    if not brokers:
        return _without_own_rabbitmq(question) if question.reaches(question.broker) else None, None
    workers = (worker for app in question.stack["apps"] for worker in app["workers"])
    needs_one = question.runs(WATCHER) and any(worker["host"] == question.host for worker in workers)
    own = [rabbitmq.endpoints(question)["management"]] if question.runs(BROKER) else []
    fault = None
    for end in own or (brokers if needs_one else ()):
        try:
            return broker_at(end, question), end
        except NoAnswer as error:
            fault = fault or error.answer
        except (ValueError, KeyError) as error:
            fault = fault or {"fault": str(error)}
    return fault, None


def is_drained(question: Question, answer: Mapping[str, Any]) -> bool:
    """Whether the cluster says that this host's node is drained; `answer` is that of `ask`."""
    if question.docker or not question.runs(BROKER):
        return False
    own = rabbitmq.endpoints(question)
    if "nodes" in answer:
        return any(one["being_drained"] for one in answer["nodes"] if one["name"] == own.get("node"))
    # A drain closes the API's port too.
    if "refuses connections" in answer.get("fault", ""):
        for other in (one for one in question.stack["brokers"] if one != own):
            with suppress(management_api.ApiError, KeyError):
                api = question.management(other["management"], "monitor", TIMEOUT)
                nodes = api.request("GET", "/api/nodes?columns=name,running,being_drained")
                (node,) = [one for one in nodes if one["name"] == own["node"]] or [{}]
                return node["running"] is True and node["being_drained"] is True
    return False


def _without_own_rabbitmq(question: Question) -> dict[str, Any]:
    """The queues in Redis, or the answer of a managed RabbitMQ."""
    if not question.stack["endpoints"]["amqp"]:
        return queues_in_redis(question)
    try:
        return managed_broker(question)
    except (NoAnswer, ValueError, KeyError) as error:
        return {"fault": str(error)}
