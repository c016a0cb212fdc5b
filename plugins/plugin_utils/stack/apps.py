"""The applications of a stack, with a default for each key that an entry of `stack_apps` leaves out."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict
from typing import Literal, cast

from ...module_utils.checks.limits import KEPT_DEAD_LETTERS
from ...module_utils.facts.preflight.request import BrokerLogin
from ..schema.app_keys import entry_defaults, variable_for
from ..schema.app_types import App, DeclaredApp
from ..schema.stack_types import AppEntry, AppSettings
from ..schema.value_types import Definition, Environment
from . import rabbitmq_entries
from .application_facts import AppFacts
from .application_report import Report, client_of
from .brokers import LAST_DATABASE
from .celery_topology import KINDS, celery_topology, client_bindings
from .celery_workers import without_heartbeat
from .changes import changes
from .fitting import Surroundings, fit_app, vhost_type

# The label of the application when the stack has only one, without a name.
ONLY = "app"
# Stands for the address of an application's own keys in an entry of `stack_apps`.
OWN_KEYS = "<stack_app_redis_url>"
# Django warns of shorter keys.
SECRET_KEY = "length=50 chars=ascii_letters,digits"
# The default release command of a Django project.
MIGRATE = "python -m django migrate --noinput"


def apps(
    entries: Sequence[AppEntry],
    one: AppSettings,
    passwords: Sequence[str] = (),
    home: str = "",
    secret_keys: Sequence[str] = (),
    facts: Mapping[str, AppFacts] | None = None,
    around: Surroundings | None = None,
) -> list[App]:
    """Return the stack's applications with all their settings: the keys of DECISIONS, with defaults filled
    in, and name, label, secret, db and home. `entries` is `stack_apps`, `one` has the settings of a single
    application, and `around` describes the stack.

    ``entries`` are those of ``stack_apps``; without any, ``one`` is the only application, whose name is "".
    Entries with the key ``project`` come last, and leave ``one`` in place unless it is the sample.
    ``passwords`` (one for each entry) and ``secret_keys`` (one for each Django project) were generated, for
    entries that set none. ``home`` is the directory of the only application; several have theirs below it.
    In each result ``label`` names the application on the command line, ``secret`` its password in
    `inv secrets`; ``db`` is the Redis database for its results, counted from the ``db`` of ``one``, and
    ``broker_db`` the one for its tasks if Redis is the broker. ``facts`` are the defaults that
    application_facts has.
    """
    around = around or Surroundings()
    only: DeclaredApp = {
        **one,
        "name": "",
        "label": ONLY,
        "secret": ONLY,
        "db": int(one.get("db") or 0),
        "home": home,
    }
    has_only = not entries or (one["source"] and all(entry.get("project") for entry in entries))
    generated = [*passwords, *[""] * (len(entries) - len(passwords))]
    keys = iter(secret_keys)
    others = [
        _entry_with_defaults(
            entry, one, place, password, home, next(keys, "") if entry.get("django_settings") else ""
        )
        for place, (entry, password) in enumerate(zip(entries, generated, strict=True))
    ]
    return [
        complete_app(app, (facts or {}).get(app["label"], {}), around)
        for app in ([only, *others] if has_only else others)
    ]


def _entry_with_defaults(
    entry: AppEntry, only_app: AppSettings, number: int, password: str, home: str, secret_key: str
) -> DeclaredApp:
    """Fill in the defaults of the entry of `stack_apps` at index `number`; `only_app` has the stack-wide
    values. In a stack's plan each entry brings its recorded numbers (numbers.py), so `number` gives none.
    """
    settings = cast(AppEntry, {key: value for key, value in entry.items() if value is not None})
    name = str(settings["name"])
    # A project keeps its port when another one is removed.
    number = int(settings["db"]) if settings.get("project") else number
    defaults = entry_defaults(only_app)
    if (port := only_app.get("flower_port")) is not None:
        defaults["flower_port"] = int(port) + number
    if settings.get("django_settings"):
        defaults["release_commands"] = [MIGRATE]
    app: AppEntry = {
        **defaults,
        "db": int(only_app.get("db") or 0) + number,
        "broker_database": only_app["broker_database"],
        "module": name.replace("-", "_"),
        "secret_key": secret_key,
        "vhost": name,
        "user": name,
        **settings,
    }
    return {
        "label": name,
        "home": f"{home}/apps/{name}",
        **app,
        "password": app["password"] or password,
        "secret": entry.get("secret") or f"user/{app['user']}",
    }


def complete_app(app: DeclaredApp, facts: AppFacts, around: Surroundings) -> App:
    """Complete a declared application with the queues, workers and timeouts found in its code, and with
    `changes`, the list of what the stack does differently from plain Celery.
    """
    result = fit_app(app, facts, around)
    is_shared = app["broker_database"] == "shared"
    result["broker_db"] = int(app["db"]) if is_shared else LAST_DATABASE - int(app["db"])
    # Flower reads this variable itself, so requests to Flower need the same prefix.
    prefix = str((app["environment"] or {}).get("FLOWER_URL_PREFIX", "")).strip("/")
    result["flower_url_prefix"] = app["flower_url_prefix"] or (f"/{prefix}" if prefix else "")
    report = Report.of(facts.get("report") or {})
    is_valid = app["queues"] is not None and app["workers"] is not None
    rows = changes(result, app, report, around) if is_valid else []
    return {**result, "changes": [asdict(row) for row in rows], "client": client_of(report)}


def servers_only(app: App) -> App:
    """Return a copy of the application that keeps only its logins, virtual host and Redis database, and has
    no release, account or service.

    Its own processes declare its queues, since the stack has not imported it and cannot know their arguments.
    """
    return {
        **app,
        "servers_only": True,
        "own_queues": True,
        "beat": False,
        "flower": False,
        "declared": {},
        "workers": [],
        "programs": [],
        "queues": [],
        "also_declared": [],
        "own_bindings": [],
        "changes": [],
        "packages": [],
        "directories": [],
        "build_commands": [],
        "release_commands": [],
        "smoke_tasks": [],
        "database_url": "",
        "python": "",
        "python_mirror": "",
        "venv": "",
        "source": "",
    }


def variable_of(app: AppEntry, key: str) -> str:
    """The inventory's variable for this key of an application, for messages."""
    return variable_for(key, app["name"], is_project=bool(app.get("project")))


def of_project(variable: str, app: App) -> str:
    """Return a variable's name for a message, with ` of PROJECT` added if the application is a project, since
    all projects use the same variable names.
    """
    return f"{variable} of {app['name']}" if app.get("project") else variable


def app_password_terms(entries: Iterable[AppEntry], directory: str) -> list[str]:
    """Return for each application the term of the lookup `password` that generates its broker password."""
    return rabbitmq_entries.secret_terms((entry.get("user") or entry["name"] for entry in entries), directory)


def app_secret_key_terms(entries: Iterable[AppEntry], directory: str) -> list[str]:
    """Return the lookup terms that generate the SECRET_KEY of each Django project."""
    return [
        f"{directory}/secret_keys/{entry['name']} {SECRET_KEY}"
        for entry in entries
        if entry.get("django_settings")
    ]


def app_service(app: App, kind: str, worker: str = "") -> str:
    """Return a service's name: stack-worker-default, for the application `shop` stack-worker-shop-default."""
    return "-".join(part for part in ("stack", kind, app["name"], worker) if part)


def app_services(applications: Iterable[App], kind: str) -> list[str]:
    """Return the services of one kind (`worker`, `beat`, `flower`) of all applications."""
    if kind == "worker":
        return [app_service(app, kind, worker["name"]) for app in applications for worker in app["workers"]]
    return [app_service(app, kind) for app in applications if app[cast(Literal["beat", "flower"], kind)]]


def app_environment(
    environment: Environment, broker_url: str, backend_url: str, redis_url: str = ""
) -> dict[str, object]:
    """Return an application's environment variables with the placeholders replaced by its own URLs."""
    addresses = {"<stack_app_broker_url>": broker_url, "<stack_app_backend_url>": backend_url}
    addresses[OWN_KEYS] = redis_url or backend_url

    def with_urls(value: object) -> object:
        if isinstance(value, str):
            for name, url in addresses.items():
                value = value.replace(name, url)
        return value

    return {name: with_urls(value) for name, value in environment.items()}


def app_vhosts(applications: Iterable[App]) -> list[Definition]:
    """Return the virtual hosts of the applications, for the role rabbitmq."""
    return [{"name": app["vhost"], **vhost_type(app)} for app in applications]


def app_users(applications: Iterable[App]) -> list[Definition]:
    """Return the applications' RabbitMQ users; each has all permissions on its own virtual host."""
    return [
        {
            "name": app["user"],
            "password": app["password"],
            # Flower asks the management API for the lengths of the queues. It shows no other virtual host.
            "tags": ["management"] if app["flower"] else [],
            "permissions": rabbitmq_entries.on_all([app["vhost"]]),
        }
        for app in applications
    ]


def app_logins(applications: Iterable[App]) -> list[BrokerLogin]:
    """Return what each application logs in to RabbitMQ with: {vhost, username, password}."""
    return [
        {"vhost": app["vhost"], "username": app["user"], "password": app["password"]} for app in applications
    ]


def app_secrets(applications: Iterable[App]) -> dict[str, str]:
    """Return the applications' broker passwords by their names in `inv secrets`."""
    return {str(app["secret"]): str(app["password"]) for app in applications}


def app_secret_keys(applications: Iterable[App]) -> dict[str, str]:
    """Return the SECRET_KEYs of the Django projects by their names in `inv secrets`."""
    return {
        "/".join(part for part in ("secret_key", app["name"]) if part): str(app["secret_key"])
        for app in applications
        if app["django_settings"] and app["secret_key"]
    }


def dead_letter_limit(app: App, asked: int) -> int:
    """Return how many dead letters the broker keeps for an application, 0 for no limit. `asked` is the
    inventory's limit, or 0 if it sets none.
    """
    return asked or (KEPT_DEAD_LETTERS if app["limits_dead_letters"] else 0)


def apps_topology(applications: Iterable[App], dead_letters: int = 0) -> dict[str, list[Definition]]:
    """Return the exchanges, queues, bindings and policies that the applications need, all together.

    ``dead_letters`` is the limit that the inventory asks for, or 0.
    Raises ValueError for what ``celery_topology`` refuses.
    """
    parts = [
        celery_topology(
            [*app["queues"], *app["also_declared"]],
            app["vhost"],
            app["exchange"],
            app["queue_type"],
            app["declared"],
            app["exact_keys"],
            ticks_type=app["imposed_type"] or "classic",
            dead_letters=dead_letter_limit(app, dead_letters),
            events=app["event_exchange"],
        )
        for app in applications
        if not app.get("servers_only")
    ]
    return {kind: [entry for part in parts for entry in part[kind]] for kind in KINDS}


def apps_client_bindings(applications: Iterable[App]) -> list[Definition]:
    """Return the bindings that the applications make themselves, all together."""
    return [
        binding
        for app in applications
        for binding in client_bindings(
            app["own_bindings"], app["vhost"], app["queue_type"], app["exact_keys"]
        )
    ]


def apps_consumer_timeout(applications: Iterable[App]) -> int:
    """Return RabbitMQ's consumer timeout in seconds: the longest that one of the applications needs."""
    return max(int(app["consumer_timeout"]) for app in applications)


def apps_tcp_keepalive(applications: Iterable[App]) -> bool:
    """Return whether a worker of these applications sends no AMQP heartbeats."""
    return any(without_heartbeat(worker) for app in applications for worker in app["workers"] or ())
