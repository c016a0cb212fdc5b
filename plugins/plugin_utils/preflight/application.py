"""Checks an application's Python, directory and virtual environment that exist on a host already."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...module_utils.checks.cluster import conversion_hint
from ...module_utils.facts.preflight.answer import AppOnHost, AppVenv, HostFacts
from ...module_utils.facts.preflight.request import AppRequest
from ...module_utils.host.accounts import ownership_hint
from ...module_utils.messages.phrases import some_names
from ...module_utils.releases.installed import is_cluster_url
from ...module_utils.stack.groups import APPLICATION_GROUPS
from ...module_utils.version import numbers
from ...module_utils.virtualenv.pythons import Wish
from ..fault import Fault
from ..schema.app_types import App
from ..schema.stack_types import StackVariables
from ..source import location, needs
from ..source.application import Application
from ..source.error import ProjectError
from ..stack import application_facts
from ..stack.apps import app_service, variable_of
from ..stack.brokers import RABBITMQ, kind_of
from ..stack.celery_versions import WITH_QUORUM, has_celery_before, judge
from .python import NEEDED


def probe_request(
    apps: Sequence[App],
    groups: tuple[str, ...],
    *,
    beats: int = 1,
    home: str = "",
    wishes: Mapping[str, Wish] = {},
) -> list[AppRequest]:
    """Return the argument `applications` of the module `probe`: what to inspect for each application on a
    host in these groups. `beats` is the number of hosts with beat, and `wishes` are the Python versions that
    each application accepts. `home` is `stack_home`.
    """
    if not set(groups) & set(APPLICATION_GROUPS):
        return []
    questions: list[AppRequest] = []
    for app in (app for app in apps if not app.get("servers_only")):
        directory = existing_directory(app)
        arguments: AppRequest = {}
        if app["python"]:
            arguments["python"] = app["python"]
        if directory:
            arguments["existing"] = directory
        # A virtual environment may have the module.
        if directory and app["module"] and not app["venv"]:
            arguments["module"] = app["module"]
        if app["venv"]:
            arguments["venv"] = app["venv"]
        if app["run_as"]:
            arguments["run_as"] = app["run_as"]
        if paths := [one if isinstance(one, str) else one["path"] for one in app["directories"] or () if one]:
            arguments["directories"] = paths
        if names := needs.to_look_for(app):
            arguments["needs"] = names
        if beats > 1 and "scheduler" in groups and app["beat"]:
            arguments["beat"] = app_service(app, "beat")
        if (wish := wishes.get(app["label"])) and wish.versions:
            arguments["wish"] = {"versions": wish.versions, "text": wish.text}
        if arguments.keys() & {"python", "wish"}:
            if home:
                arguments["home"] = home
            if app["name"]:
                arguments["folder"] = f"apps/{app['name']}"
        if arguments:
            account = app["run_as"] or (f"celery-{app['name']}" if app["name"] else "celery")
            questions.append({"name": app["label"], "user": account, **arguments})
    return questions


def existing_directory(app: App) -> str:
    """The directory of an application that is on the hosts already; "" for other kinds of source."""
    try:
        source = location.parse(str(app["source"] or ""))
    except ProjectError:
        return ""
    return source.path if source.kind == "existing" else ""


def judge_application(seen: AppOnHost, app: App, groups: tuple[str, ...], host: str) -> Iterator[Fault]:
    """Yield faults in an application's Python, existing directory and virtual environment on a host; `seen`
    is what the module `probe` found there for the application.
    """
    python = seen.get("python")
    if python and app["python"] and numbers(python["version"]) < NEEDED:
        what = f"is Python {python['version']} there" if python["version"] else "cannot be run there"
        where = f"`{variable_of(app, 'python')}` is `{app['python']}`"
        message = f"{where}: on host {host} `{python['path']}` {what}"
        hint = (
            f'write a version, as `{variable_of(app, "python")}: "3.12"`: uv downloads one that a host lacks'
        )
        yield Fault(f"{message}, but 3.11 or newer is needed", hint)
    elif python and python.get("writable") and not app["venv"]:
        variable = variable_of(app, "python")
        yield Fault(
            f"`{variable}` is `{app['python']}`: on host {host} the application's account can change "
            f"`{python['writable']}`, and root would run that Python to build the environment",
            f'write `{variable}: "{python["version"]}"`: uv downloads one that a host lacks',
        )
    directory = seen.get("existing")
    if directory and directory["fault"]:
        path = existing_directory(app)
        where = f"`{variable_of(app, 'source')}` is `existing:{path}`"
        yield Fault(f"{where}: on host {host} that {directory['fault']}", f"namei -l {path}")
    if "beat" in seen and (table := seen["beat"]["table"]):
        yield Fault(
            f"`beat_scheduler` of `{app['label']}` on host {host} is `{table}`, which supports only one "
            "beat: several beats would each send every task",
            "leave one host in the group `scheduler`, or take `beat_scheduler` out of the settings",
        )
    if venv := seen.get("venv"):
        yield from _environment(venv, app, groups, host)


def judge_account(seen: AppOnHost, app: App, user: str, host: str) -> Iterator[Fault]:
    """Yield faults for directories of other accounts than `user`, and if a found account would change."""
    variable = variable_of(app, "run_as")
    for path, owner in seen.get("owners", {}).items():
        # The hint for the others needs an account that the run has yet to make.
        if owner not in (user, "root") and not owner.isdecimal():
            message = f"`{path}` on host {host} belongs to `{owner}`, but the services would run as `{user}`"
            yield Fault(message, ownership_hint(path, owner, user, variable))
    found = seen.get("account")
    if (
        found
        and not found["is_ours"]
        and (lacking := [name for name in app["user_groups"] or () if name not in found["groups"]])
    ):
        yield Fault(
            f"the account `{user}` on host {host} is not in {some_names(lacking)}, and Rabbitry does not "
            f"change the existing account that `{variable}` names",
            f"sudo usermod --append --groups {','.join(lacking)} {user}   # on {host}",
        )


def judge_download(seen: AppOnHost, app: App, wish: Wish, host: str, system: HostFacts) -> Iterator[Fault]:
    """Yield a fault when a host lacks the application's Python version and uv cannot download it. `wish` says
    which versions the project accepts; `seen` and `system` are the probed facts of the application and of the
    host.
    """
    python = seen.get("python") or {}
    if not python.get("obstacle") or app["venv"]:
        return
    version, variable = python["version"], variable_of(app, "python")
    why = f"`{variable}` is `{app['python']}`" if app["python"] else wish.text
    installs = {"brew": f"brew install python@{version}", "dnf": f"sudo dnf install python{version}"}
    how = "docs/reference/releases.md shows how to make one"
    mirror = f'write `{variable_of(app, "python_mirror")}: "https://…"` ({how})'
    own = ".".join(map(str, numbers(system["python"]["version"])[:2]))
    other = f'{mirror}, or `{variable}: "{own}"` to try the host\'s own'
    # Debian and Ubuntu have one Python each.
    command = installs.get(system["package_manager"])
    yield Fault(
        f"{why}; host {host} has no Python {version}, and uv cannot download it: {python['obstacle']}",
        f"{command}   # on {host}; or {other}" if command else other,
    )


def judge_celery(seen: AppOnHost, app: App, source: Application, stack: StackVariables) -> Iterator[Fault]:
    """Yield a fault if no task can run with the Celery of an application's source or existing environment."""
    venv = seen.get("venv")
    pins, origin = (venv["packages"], app["venv"]) if venv else (source.celery, source.packages.origin)
    queue_type = app["imposed_type"] if kind_of(stack) == RABBITMQ else ""
    if fault := judge(pins, origin or source.shown, queue_type, variable_of(app, "queue_type")):
        yield fault


def without_copies(app: App, role_variables: Mapping[str, Any], state: str) -> list[str]:
    """Return a warning if the roles give an application classic queues in a cluster, with its hint in a last
    line. There is no hint if the inventory asks for that type. `state` is the state directory.
    """
    is_cluster = is_cluster_url(str(role_variables.get("celery_app_broker_url") or ""))
    queue_type = (role_variables.get("celery_app_defaults") or {}).get("queue_type")
    if not is_cluster or queue_type != "classic" or app.get("servers_only"):
        return []
    pins = application_facts.read(state).get(app["label"], {}).get("pins", {})
    is_asked = not app["own_type"]
    variable, is_old = variable_of(app, "queue_type"), has_celery_before(pins, WITH_QUORUM)
    why = f"`{variable}` is `classic`" if is_asked else "a cluster keeps the queues that it was set up with"
    if is_old:
        why = "Celery before 5.5 cannot use quorum queues"
    whose = f" of `{app['name']}`" if app["name"] else ""
    message = (
        f"the queues{whose} are unreplicated classic queues, since {why}: while a queue's broker is down, "
        "tasks cannot be sent and workers stop"
    )
    hint = conversion_hint(is_celery_old=is_old, variable=variable)
    return [message if is_asked else f"{message}\nhint: {hint}"]


def check_build(apps: Sequence[App]) -> Iterator[Fault]:
    """Yield faults for settings that need a release, such as build commands, when the application's source is
    an `existing:` directory on the hosts.
    """
    for app in filter(existing_directory, apps):
        for key in (key for key in ("build_commands", "writable", "public") if app.get(key)):
            message = (
                f"`{variable_of(app, key)}` only applies to deployed releases, but `{app['source']}` is "
                "used as it is"
            )
            yield Fault(message, f"leave `{variable_of(app, key)}` empty")


def _environment(venv: AppVenv, app: App, groups: tuple[str, ...], host: str) -> Iterator[Fault]:
    path = app["venv"]
    start = f"`{variable_of(app, 'venv')}` is `{path}`: on host {host} that"
    packages = venv["packages"]
    needed = ["celery", "redis"] + (["flower"] if "dashboard" in groups and app["flower"] else [])
    missing = [name for name in needed if name not in packages]
    if venv["fault"]:
        yield Fault(f"{start} {venv['fault']}", f"namei -l {path}/bin/python")
    elif numbers(venv["version"]) < NEEDED:
        yield Fault(f"{start} has Python {venv['version']}, but 3.11 or newer is needed", f"ls {path}/bin")
    elif missing:
        install = f"{path}/bin/pip install" if "pip" in packages else f"uv pip install --python {path}"
        hint = f"{install} {' '.join(missing)}"
        yield Fault(f"{start} has no {' and no '.join(missing)}", hint)
