"""Describes the whole stack in one document, which smoke, status and doctor read instead of the inventory."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NotRequired, TypedDict, cast

from ...module_utils.from_json import as_data
from ...module_utils.stack import model
from ...module_utils.stack.groups import STACK_GROUPS
from ...module_utils.stack.model_settings import Change, Client, SmokeTask
from ..schema.app_types import App
from ..schema.stack_types import Program, Worker
from .apps import app_service, apps_consumer_timeout, dead_letter_limit
from .brokers import BROKERS, RABBITMQ, BrokerKind
from .celery_programs import processes
from .celery_settings import CONSUMER_TIMEOUT
from .celery_topology import type_of
from .changes import NO_GOSSIP
from .fitting import asked_countdown

# Supervisors under which the broker needs no service for epmd: there it starts its own.
STARTS_EPMD = ("launchd", "compose")
# Seconds between the ticks, the tasks that beat sends to show that it works; rabbitry_beat.py in
# roles/celery_app schedules them.
TICK = 5
WATCHER = model.Service(model.WATCHER, "Watcher of the host's services")


class DescribedStack(TypedDict):
    """The input for stack.json that is the same on all hosts. Keys that end in `_on` hold inventory host
    names, and keys that end in `_host` hold addresses.
    """

    env: str
    runs_on: str
    broker: BrokerKind
    managed: list[str]
    broker_host: str
    management_host: str
    backend_host: str
    flower_host: str
    brokers: list[str]
    broker_nodes: list[str]
    brokers_on: list[str]
    broker_on: str
    backend_on: str
    flower_on: str
    tls: str | bool
    encrypted: dict[str, bool]
    unencrypted_cluster: bool
    trusted: str
    plain_ports: list[int]
    amqp_port: int
    management_port: int
    redis_port: int
    sentinel_port: int
    master: str
    watch: bool
    watch_port: int
    metrics: bool
    alerts: Mapping[str, int]
    dead_letter_limit: int
    default_logins: bool
    own_flushing: bool
    users: dict[str, str]
    own_logins: list[str]


class DescribedHost(TypedDict):
    """One host's input for stack.json. `workers` and `programs` are keyed by application label."""

    name: str
    address: str
    node: str
    connection: str
    supervisor: NotRequired[str]
    """Absent for a host that was not probed, so that the filter fails instead of describing it."""
    bind: str
    logs: str
    nodes: list[str]
    groups: list[str]
    workers: dict[str, list[Worker]]
    programs: dict[str, list[Program]]
    backup: bool
    monitors: bool
    watch_address: str


def stack_description(
    decisions: DescribedStack, apps: Sequence[App], hosts: Sequence[DescribedHost]
) -> dict[str, object]:
    """Return the content of stack.json, which describes the whole stack to the commands, without any
    password; rabbitry/stack/model.py reads it.

    `decisions`: broker and managed (from brokers.py beside this file), env, runs_on, broker_host,
    backend_host, flower_host (what the stack's processes connect to), management_host (that of RabbitMQ's
    API, "" without one), broker_on, backend_on, flower_on (hosts that reach or run these), brokers,
    broker_nodes, brokers_on (address, node and host of each RabbitMQ), amqp_port, management_port,
    redis_port, sentinel_port, master (its name in the sentinels), watch (whether each host has the watcher),
    watch_port, metrics (whether Prometheus reads the stack), users (mapping of account to user name); with
    TLS also tls (`both` or `only`), encrypted (whether clients use it, by endpoint), trusted (its CAs, as
    PEM) and plain_ports (those of AMQP, management and Redis without TLS). `apps`: from apps.py beside this
    file. `hosts`: name, address, node (its address for other hosts), connection, supervisor, logs
    (directory), groups, watch_address (where Prometheus reads its
    watcher), workers and programs ({label of an application: its workers, or other programs, on this host}),
    and whether it makes backups (backup) and runs Prometheus (monitors). Raises KeyError for a missing key.
    """
    # Ansible passes the hosts in no fixed order.
    hosts = sorted(hosts, key=lambda host: (rank(host["groups"]), host["name"]))

    backends = [host for host in hosts if "backends" in host["groups"]]
    broker = decisions["broker"]
    carries_tasks = broker["service"] == "redis-server"
    watcher = [WATCHER] if decisions["watch"] else []
    encrypted = decisions["encrypted"]
    ports = {
        "amqp": decisions["amqp_port"],
        "management": decisions["management_port"],
        "redis": decisions["redis_port"],
    }

    def address(host: str, port: str, on: str) -> model.Endpoint:
        return model.Endpoint(host, ports[port], on, tls=encrypted[port])

    api, on = decisions["management_host"], decisions["broker_on"]
    nodes = zip(decisions["broker_nodes"], decisions["brokers"], decisions["brokers_on"], strict=True)
    stack = model.Stack(
        schema=model.SCHEMA,
        env=decisions["env"],
        runs_on=decisions["runs_on"],
        tls=_tls(decisions) if any(encrypted.values()) else None,
        broker=model.BrokerKind(broker["name"], broker["service"]),
        managed=tuple(one["service"] for one in BROKERS.values() if one["group"] in decisions["managed"]),
        endpoints=model.Endpoints(
            amqp=address(decisions["broker_host"], "amqp", on) if broker["kind"] == RABBITMQ else None,
            management=address(api, "management", on) if api else None,
            redis=address(decisions["backend_host"], "redis", decisions["backend_on"]),
        ),
        brokers=tuple(
            model.Broker(node, address(host, "amqp", on), address(host, "management", on))
            for node, host, on in nodes
        ),
        replication=replication(decisions, backends),
        accounts={account: model.Account(name, account) for account, name in decisions["users"].items()},
        apps=tuple(_app(app, decisions, hosts, _consumer_timeout(app, apps, decisions)) for app in apps),
        hosts=tuple(
            model.Host(
                name=host["name"],
                address=host["address"],
                connection=host["connection"],
                supervisor=host["supervisor"],
                logs=host["logs"],
                groups=tuple(host["groups"]),
                watch_address=host["watch_address"],
                node=host["node"],
                services=(*services(host, apps, len(backends) > 1, carries_tasks), *watcher),
            )
            for host in hosts
        ),
        watch_port=decisions["watch_port"],
        metrics=decisions["metrics"],
        default_logins=decisions["default_logins"],
        own_flushing=decisions["own_flushing"],
        unencrypted_cluster=decisions["unencrypted_cluster"],
        own_logins=tuple(decisions["own_logins"]),
    )
    # Only the thresholds that the inventory sets are written.
    return {**as_data(stack), "alerts": dict(decisions["alerts"])}


def _tls(decisions: DescribedStack) -> model.Encryption:
    """Return the CAs that clients trust, and the plain ports that must be closed."""
    brokers = list(zip(decisions["brokers"], decisions["brokers_on"], strict=True))
    backend = (decisions["backend_host"], decisions["backend_on"])
    amqp, management, redis = decisions["plain_ports"]
    places = [(broker, port) for port in (amqp, management) for broker in brokers]
    places += [] if "backends" in decisions["managed"] else [(backend, redis)]
    closed = tuple(model.Endpoint(host, int(port), on) for (host, on), port in places)
    return model.Encryption(decisions["trusted"], closed if decisions["tls"] == "only" else ())


def _consumer_timeout(app: App, apps: Sequence[App], decisions: DescribedStack) -> int:
    """Return the seconds for which RabbitMQ lets a worker hold a task; 0 with Redis as the broker. For a
    managed RabbitMQ the value is assumed from the inventory.
    """
    if decisions["broker"]["kind"] != RABBITMQ:
        return 0
    if "brokers" in decisions["managed"]:
        return max(CONSUMER_TIMEOUT, asked_countdown(app))
    return apps_consumer_timeout(apps)


def _app(
    app: App,
    decisions: DescribedStack,
    hosts: Sequence[DescribedHost],
    consumer_timeout: int,
) -> model.App:
    """Return an application's entry in stack.json, with the hosts of its workers, its beat and its Flower."""
    flower = model.FlowerEndpoint(
        host=decisions["flower_host"],
        port=int(app["flower_port"]),
        on=decisions["flower_on"],
        service=app_service(app, "flower"),
        path=(app["flower_url_prefix"] or "").rstrip("/"),
        tls=decisions["encrypted"]["flower"],
    )
    placed = [
        (host, one) for host in hosts if "workers" in host["groups"] for one in host["workers"][app["label"]]
    ]
    changes = [Change(**row) for row in cast(Any, app["changes"])]
    # `app` is one host's, and another may have more workers.
    if any(worker.get("gossip") is False for _, worker in placed):
        changes.append(NO_GOSSIP)
    return model.App(
        name=app["label"],
        module=app["module"],
        home=app["home"],
        celery=app["celery_set"],
        vhost=app["vhost"],
        account=model.Account(app["user"], app["secret"]),
        db=int(app["db"]),
        broker_db=int(app["broker_db"]),
        exchange=app["exchange"],
        queue_type=app["queue_type"],
        queues=tuple(app["queues"]),
        of_another_type=tuple(
            sorted(name for name, queue in app["declared"].items() if type_of(queue) != app["queue_type"])
        ),
        longest_task=int(app["longest_task"]),
        further_queues=tuple(app["also_declared"]),
        consumer_timeout=consumer_timeout,
        dead_letter_limit=dead_letter_limit(app, decisions["dead_letter_limit"]),
        defaults=app["defaults"],
        client=Client(**cast(Any, app["client"])),
        changes=tuple(changes),
        task_outcomes=bool(app["task_outcomes"]),
        keep_failed_arguments=bool(app["keep_failed_arguments"] and app["keep_failed_in_deploy"]),
        smoke_tasks=tuple(map(SmokeTask.of, app["smoke_tasks"] or ())),
        workers=tuple(
            model.Worker(
                name=worker["name"],
                service=app_service(app, "worker", worker["name"]),
                host=host["name"],
                queues=tuple(worker["queues"]),
                concurrency=int(worker.get("concurrency") or 0),
                pool=worker.get("pool") or "prefork",
            )
            for host, worker in placed
        ),
        programs=tuple(
            model.Program(program["name"], process.service, host["name"], process.port, host["bind"])
            for host in hosts
            for program in host["programs"][app["label"]]
            for process in processes(program, app["name"])
        ),
        beat=_beat(app, [host["name"] for host in hosts if "scheduler" in host["groups"]]),
        flower=flower if app["flower"] else None,
        servers_only=bool(app.get("servers_only")),
    )


def _beat(app: App, hosts: Sequence[str]) -> model.Beat | None:
    """Return an application's beat on these hosts; None without beat."""
    if not hosts or not app["beat"]:
        return None
    return model.Beat(app_service(app, "beat"), hosts[0], tuple(hosts[1:]), TICK)


def replication(decisions: DescribedStack, hosts: Sequence[DescribedHost]) -> model.Replication | None:
    """Addresses of all Redis servers and their sentinels; None when there is one Redis."""
    if len(hosts) < 2:
        return None

    tls = decisions["encrypted"]["sentinel"]

    def addresses(port: int) -> tuple[model.Endpoint, ...]:
        return tuple(model.Endpoint(host["node"], port, host["name"], tls=tls) for host in hosts)

    return model.Replication(
        decisions["master"], addresses(decisions["redis_port"]), addresses(decisions["sentinel_port"])
    )


def stack_hosts(groups: Mapping[str, Sequence[str]]) -> list[str]:
    """The hosts that are in a group of the stack, in the order of the inventory."""
    members = {str(host) for group in STACK_GROUPS for host in groups.get(group, ())}
    return [host for host in groups["all"] if host in members]


def rank(groups: Sequence[str]) -> int:
    """Return the sort key of a host with these groups, which puts servers before their clients."""
    return min(
        (STACK_GROUPS.index(group) for group in groups if group in STACK_GROUPS), default=len(STACK_GROUPS)
    )


def services(
    host: DescribedHost,
    apps: Sequence[App],
    replicated: bool = False,
    carries_tasks: bool = False,
) -> list[model.Service]:
    """The services of one host in the order in which they start.

    `carries_tasks` says whether Redis is the broker too.
    """
    found = []

    def add(group: str, name: str, description: str) -> None:
        if group in host["groups"]:
            found.append(model.Service(name, description))

    if host["supervisor"] not in STARTS_EPMD:
        add("brokers", "rabbitry-epmd", "Erlang port mapper for RabbitMQ")
    add("brokers", "rabbitmq-server", "RabbitMQ message broker")
    for name in host["nodes"]:
        add("brokers", name, "RabbitMQ, another node of the cluster")
    add("backends", "redis-server", f"Redis, the {'broker and ' if carries_tasks else ''}result backend")
    if replicated:
        add("backends", "redis-sentinel", "Redis Sentinel")
    if host["monitors"]:
        add("monitoring", "prometheus", "Prometheus, which reads the stack's metrics")
    if host["backup"]:
        add(host["groups"][0], "stack-backup", "A backup of the servers each day")
    for app in apps:
        of = f" of {app['name']}" if app["name"] else ""
        for worker in host["workers"][app["label"]]:
            queues = ", ".join(worker["queues"])
            add("workers", app_service(app, "worker", worker["name"]), f"Celery worker{of} for {queues}")
        for program in host["programs"][app["label"]]:
            for process in processes(program, app["name"]):
                place = f" at port {process.port}" if process.port else ""
                add("workers", process.service, f"Program {program['name']}{of}{place}")
        if app["beat"]:
            add("scheduler", app_service(app, "beat"), f"Celery beat{of}")
        if app["flower"]:
            add("dashboard", app_service(app, "flower"), f"Flower dashboard{of}")
    return found
