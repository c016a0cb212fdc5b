"""What the roles celery_app, celery_worker, celery_beat and flower are given for one application."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import quote

from ...module_utils.stack.default_logins import redis_user_of
from ..inventory.environment import environment_texts
from ..inventory.programs import app_programs, program_variables
from ..schema.app_types import App
from ..schema.stack_types import Program
from ..schema.value_types import Command, Environment
from ..stack import urls
from ..stack.application_facts import ImportedApp
from ..stack.apps import app_environment
from ..stack.celery_settings import SettingsDocument, celery_settings, unacknowledged_seconds
from ..stack.fitting import Surroundings
from .accounts import Accounts
from .containers import in_directory
from .redis_users import own_databases
from .servers import Servers


@dataclass(frozen=True, kw_only=True, repr=False)
class CeleryApp:
    user: str
    group: str
    index: str
    cache: str
    uv: str
    ca_file: str
    broker_url: str
    result_backend: str
    trusted_ca: str
    trusted_ca_file: str
    settings: SettingsDocument
    defaults: Mapping[str, str | bool]
    environment: Environment
    task_log: bool
    consumed: list[str]
    pools: list[str]
    allow_development: list[str]
    programs: list[Command]
    facts: ImportedApp
    release_first: bool
    release_shared: bool


@dataclass(frozen=True, kw_only=True, repr=False)
class CeleryWorker:
    programs: Sequence[Program]
    wait_for: list[str]


@dataclass(frozen=True, kw_only=True)
class CeleryBeat:
    failover: bool
    wait_for: list[str]
    control_dir: str


@dataclass(frozen=True, kw_only=True, repr=False)
class Flower:
    bind: str
    reach: str
    task_events: bool
    metrics_login: bool
    password: str
    certificate: Mapping[str, str]
    ca_file: str
    broker_api: str
    broker_api_user: str
    broker_api_password: str
    wait_for: list[str]


@dataclass(frozen=True, kw_only=True)
class ApplicationRoles:
    """The variables of the four roles that set up one application. Each field of a role's dataclass is one of
    its variables, without the role's prefix.
    """

    celery_app: CeleryApp
    celery_worker: CeleryWorker
    celery_beat: CeleryBeat
    flower: Flower


def surroundings(servers: Servers) -> Surroundings:
    return Surroundings(
        broker=servers.broker["kind"],
        is_clustered=servers.uses_rabbitmq and (servers.is_clustered or len(servers.brokers_for_clients) > 1),
        is_managed="brokers" in servers.managed,
        is_contained=servers.is_contained,
        open_files=servers.inputs.decisions.stack_open_files,
        worker_hosts=len(servers.inputs.inventory.hosts_of("workers")),
    )


def application_roles(servers: Servers, app: App, accounts: Accounts, redis_url: str) -> ApplicationRoles:
    """The roles' variables for one application. Raises ValueError for an address that makes no URL."""
    inputs = servers.inputs
    programs = app_programs([app], inputs.host.name, inputs.inventory.groups)[app["label"]]
    flower = _flower(servers, app, accounts)
    return ApplicationRoles(
        celery_app=_celery_app(servers, app, accounts, programs, flower, redis_url),
        celery_worker=CeleryWorker(programs=programs, wait_for=servers.wait_for),
        celery_beat=CeleryBeat(
            failover=len(inputs.inventory.hosts_of("scheduler")) > 1,
            wait_for=servers.wait_for,
            control_dir=in_directory(servers, "bin"),
        ),
        flower=flower,
    )


def _celery_app(
    servers: Servers,
    app: App,
    accounts: Accounts,
    programs: Sequence[Program],
    flower: Flower,
    redis_url: str,
) -> CeleryApp:
    inputs, overrides = servers.inputs, servers.inputs.overrides
    state, controller, is_local = inputs.decisions.stack_state_dir, inputs.controller, inputs.host.is_local
    hosts = servers.applications_on
    broker_url = overrides.celery_app_broker_url or _broker_url(servers, app, accounts)
    result_backend = overrides.celery_app_result_backend or _database_url(servers, app, accounts, app["db"])
    environment = environment_texts(app["environment"]) | program_variables(app["programs"])
    # This is for the developer's own processes. Preflight refuses to give it to services.
    own, shared = accounts.password_of(app, "redis"), quote(accounts.passwords["redis"], safe="")
    environment |= {name: environment[name].replace(own, shared) for name in bare_passwords(app, accounts)}
    user = ("" if servers.is_contained else app["run_as"]) or "-".join(filter(None, ["celery", app["name"]]))
    return CeleryApp(
        user=inputs.host.layout["user"] or user,
        group=inputs.host.layout["group"] or inputs.host.primary_groups.get(app["label"], user),
        # On this machine the controller's index, uv and certificates serve the application too.
        index=app["index"] or (controller.index if is_local else ""),
        uv=controller.uv if is_local else "",
        ca_file=controller.ca_file if is_local else "",
        cache=f"{state}/source",
        broker_url=broker_url,
        result_backend=result_backend,
        trusted_ca=inputs.stored.trusted,
        trusted_ca_file=_trusted_file(servers, app),
        settings=_settings(servers, app, events=app["flower"] and flower.task_events),
        defaults={
            "queue_type": app["imposed_type"],
            "defaults": app["defaults"],
            "acknowledge": app["acknowledge"],
            "scheduler": app["scheduler"],
            **({"limits_dead_letters": True} if app["limits_dead_letters"] else {}),
        },
        environment=app_environment(environment, broker_url, result_backend, redis_url),
        task_log="log" in app["task_records"],
        consumed=[] if app["own_queues"] else [*app["queues"], *app["also_declared"]],
        pools=list(dict.fromkeys(worker.get("pool", "prefork") for worker in app["workers"])),
        allow_development=[*(app["allow_development"] or ())] if inputs.host.is_server else ["*"],
        programs=[program["command"] for program in programs],
        facts={
            "directory": state,
            "label": app["label"],
            "defaults": app["defaults"],
            "imposed_type": app["imposed_type"],
            "deploys": inputs.deploys,
            "keeps_backend": app["own_results"] and app["results"] == "redis",
        },
        release_first=hosts[:1] == [inputs.host.name],
        release_shared=len(hosts) > 1,
    )


def bare_passwords(app: App, accounts: Accounts) -> list[str]:
    """The variables that have the application's own password for Redis, while none has its user. A password
    without a user logs in as `default`, the administrator.
    """
    environment, user = environment_texts(app["environment"]), redis_user_of(app["label"])
    if not accounts.has_redis_user(app) or user in environment.values():
        return []
    own = accounts.password_of(app, "redis")
    return [name for name, text in environment.items() if own in text and f"{user}:" not in text]


def _trusted_file(servers: Servers, app: App) -> str:
    """Return the path on the host of the file with the CAs that the application trusts; "" if there
    are none.
    """
    name = "-".join(part for part in ("celery", app["name"], "ca.crt") if part)
    folder = servers.inputs.host.layout["configuration"]
    return f"{folder}/certificates/{name}" if servers.inputs.stored.trusted else ""


def _broker_url(servers: Servers, app: App, accounts: Accounts) -> str:
    if not servers.uses_rabbitmq:
        return _redis_url(servers, app, accounts, app["broker_db"])
    amqp, hosts = servers.amqp, servers.brokers_for_clients
    return urls.amqp_urls(app["user"], app["password"], hosts, amqp.port, app["vhost"], amqp.tls)


def own_redis_urls(servers: Servers, apps: Sequence[App], accounts: Accounts) -> dict[str, str]:
    """{label: the URL for the application's own keys}."""
    own = own_databases(servers, apps)
    return {app["label"]: _database_url(servers, app, accounts, own[app["label"]]) for app in apps}


def _database_url(servers: Servers, app: App, accounts: Accounts, database: int) -> str:
    if not servers.redis_nodes:
        return _redis_url(servers, app, accounts, database)
    return urls.sentinel_url(servers.redis_password, servers.redis_nodes, servers.sentinel_port, database)


def _redis_url(servers: Servers, app: App, accounts: Accounts, database: int) -> str:
    return urls.redis_url(
        accounts.password_of(app, "redis"),
        servers.redis_for_clients,
        servers.redis.port,
        database,
        user=redis_user_of(app["label"]) if accounts.has_redis_user(app) else servers.redis_user,
        ca_file=_trusted_file(servers, app),
        tls=servers.redis.tls,
    )


def _settings(servers: Servers, app: App, *, events: bool) -> SettingsDocument:
    countdown = 0 if servers.uses_rabbitmq else app["longest_countdown"]
    held = unacknowledged_seconds(app["longest_task"], app["reserved"], countdown)
    return celery_settings(
        ["default"] if app["own_queues"] else app["queues"],
        exchange=app["exchange"],
        queue_type=app["offered_type"],
        longest_task=app["asked_longest_task"],
        visibility_timeout=held,
        prefetch=app["prefetch"],
        celery_set=app["celery_set"],
        events=events,
        broker=servers.broker["kind"],
        brokers=len(servers.brokers_for_clients),
        ca_file=_trusted_file(servers, app),
        broker_tls=servers.amqp.tls,
        backend_tls=servers.redis.tls,
        master=servers.master_name if servers.redis_nodes else "",
        master_port=servers.redis.port,
    )


def _flower(servers: Servers, app: App, accounts: Accounts) -> Flower:
    task_events = servers.inputs.overrides.flower_task_events
    api = servers.management.url(servers.brokers_for_clients[0] if servers.rabbitmq_on else "")
    # The login in the URL of a managed broker's API may open every virtual host.
    is_given = "brokers" in servers.managed and f"flower/{app['label']}" not in accounts.own_logins
    return Flower(
        bind=servers.service_bind,
        reach=servers.reach if servers.flower_uses_tls else "",
        certificate=servers.inputs.stored.certificate if servers.flower_uses_tls else {},
        task_events="flower" in app["task_records"] if task_events is None else task_events,
        metrics_login=servers.guards_ports,
        password=accounts.password_of(app, "flower"),
        ca_file=_trusted_file(servers, app),
        broker_api=f"{api}/api/" if api else "",
        broker_api_user=accounts.users["monitor"] if is_given else app["user"],
        broker_api_password=accounts.passwords["monitor"] if is_given else app["password"],
        wait_for=servers.wait_for,
    )
