"""Turns the settings of the projects that share a stack into entries like those of `stack_apps`."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, cast

from ...module_utils.messages import slips
from ...module_utils.messages.errors import editing
from ...module_utils.stack import projects
from ...module_utils.stack.projects import Project
from ..fault import Fault
from ..inventory import group_files
from ..inventory.resolve import Resolver
from ..inventory.variables import PREFIX
from ..schema.app_keys import DECISIONS
from ..schema.app_types import App
from ..schema.option import Option, read, unknown
from ..schema.stack import STACK
from ..schema.stack_types import AppEntry, Program, StackVariables
from ..source import location
from ..source.error import ProjectError
from .inputs import Inputs

Vars = dict[str, Any]

# {variable of one application: its key in an entry}
KEYS = {variable: key for key, variable in DECISIONS.items()}
# {variable with an address of the application: its name in the plan of the role celery_app}
URLS = {"stack_app_broker_url": "broker_url", "stack_app_backend_url": "result_backend"}
SECRET_KEY, ENVIRONMENT = "stack_app_secret_key", "stack_app_environment"
# A key at the top level, and the first character of its value if that is in the same line.
KEY = re.compile(r"""(?!- )["']?([^\s#"'{][^:#"']*?)["']? *:(?: +([^\s#])|\s|$)""")
TEMPLATE = re.compile(r"\{\{.*?\}\}|\{%.*?%\}", re.S)


@dataclass(frozen=True)
class Settings:
    """The settings file of a project that shares the stack: its path, its text, and either its unresolved
    variables or the fault that kept them from loading.
    """

    project: Project
    path: Path
    text: str = ""
    variables: Mapping[str, object] | None = None
    fault: Fault | None = None


def settings(
    state: Path, current: str, load: Callable[[str], Any], released: Collection[str] = ()
) -> list[Settings]:
    """Load the settings of all projects that share the stack: for the project `current` from its own file,
    for the others from the copy made at their last `up`. Only those in `released` get their variables for
    releases.

    `load` parses YAML as that of an inventory, and raises ValueError. HintedError for a damaged record.
    """
    found = []
    for project in projects.recorded(state):
        if project.name == current and not project.is_detached:
            found.append(_load_settings(project, project.settings_file, load, project.name in released))
        elif project.copy(state).exists():
            found.append(_load_settings(project, project.copy(state), load, project.name in released))
    return found


def _load_settings(project: Project, path: Path, load: Callable[[str], Any], has_release: bool) -> Settings:
    try:
        text = path.read_text(encoding="utf-8-sig")
        variables = load(text if has_release else projects.without_release_part(text)) or {}
        if not isinstance(variables, Mapping):
            raise ValueError("it must be a mapping of names to values")
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", None) or error
        message = f"the settings of the project `{project.name}`, `{path}`, cannot be read: {reason}"
        hint = editing(path) if path.exists() else f"./inv destroy --app {project.name}"
        return Settings(project, path, fault=Fault(message, hint))
    return Settings(project, path, text, variables)


def entry(
    one: Settings, resolver: Resolver, around: Vars, stack: StackVariables
) -> tuple[AppEntry, list[Fault]]:
    """Convert the settings of `one` project to an entry of `stack_apps`, and return (entry, faults). `around`
    are the other variables that its templates may use. Values with a fault are left out of the entry.

    `stack` has the stack's checked variables.
    """
    project, own = one.project, dict(one.variables or {})
    names = [str(name) for name in own if str(name).startswith(PREFIX)]
    values, unresolved = resolver.values(names, {**around, "project_folder": project.folder, **own})
    faults = [replace(fault, hint=editing(one.path, fault.subject)) for fault in unresolved]
    # What another project's last `up` has accepted stops nobody.
    faults += _ignored_keys(one.text, str(one.path)) if one.path == project.settings_file else []
    found: Vars = {"name": project.name, "db": project.db, "project": True}
    for name, value in with_absolute_paths(values, project.folder).items():
        if name not in STACK:
            faults.append(unknown(f"the variable `{name}`", name, value, {key: STACK[key] for key in KEYS}))
        elif value is not None:
            plain, invalid = read(name, value, STACK[name])
            faults += invalid
            if name in KEYS and not invalid:
                found[KEYS[name]] = plain
            elif not invalid and plain != stack.get(name):
                faults.append(_of_whole_stack(name, around))
    if not project.inventory:
        # The settings that `dev` writes have no variable.
        found.setdefault("source", project.folder)
    if not found.get("source"):
        found.setdefault("module", "sample")
    # Containers have no programs, and a project is the same for both kinds of stack.
    programs = [] if stack["stack_runs_on"] == "compose" else found.get("programs", [])
    found["programs"] = [_at_its_port(program, project) for program in programs]
    placed = [replace(fault, message=f"`{one.path}`: {fault.message}") for fault in faults]
    return cast(AppEntry, found), [one.fault] if one.fault else placed


def with_absolute_paths(settings: Mapping[str, object], folder: str) -> Vars:
    """Return a project's `settings` with each relative path of this machine beginning at its `folder`."""

    def placed(value: object, option: Option | None, is_source: bool = False) -> object:
        if option and option.options and isinstance(value, Mapping):
            return {key: placed(inner, option.options.get(key)) for key, inner in value.items()}
        if not option or not isinstance(value, str) or re.match(r"[/~]|$|.*\{[{%]", value, re.S):
            return value
        is_path = _is_folder_or_file(value) if is_source else option.type == "path" and not option.form
        return os.path.normpath(Path(folder, value)) if is_path else value

    return {name: placed(one, STACK.get(name), name == "stack_app_source") for name, one in settings.items()}


def _is_folder_or_file(source: str) -> bool:
    try:
        return location.parse(source).path == source
    except ProjectError:
        return False


def merged_environment(given: Mapping[str, object]) -> Vars:
    """Return `stack_app_environment` for a project's servers, where an environment names only the variables
    that differ from the project's settings, and its secret ones apart; {} for any other inventory.
    """
    common, own = given.get("rabbitry_settings_environment"), given.get("stack_app_environment")
    secret = given.get(projects.SECRET_ENVIRONMENT) if "rabbitry_settings" in given else None
    merged = {**common, **own} if isinstance(common, Mapping) and isinstance(own, Mapping) else own
    if isinstance(secret, Mapping) and isinstance(merged, Mapping | None):
        merged = {**(merged or {}), **secret}
    return {} if merged is own else {"stack_app_environment": merged}


def settings_faults(given: Mapping[str, object]) -> list[Fault]:
    """Return the faults of keys without effect in the settings, for a project's servers."""
    if not (path := str(given.get("rabbitry_settings") or "")):
        return []
    ignored = _ignored_keys(Path(path).read_text(encoding="utf-8-sig"), path)
    faults = [replace(fault, message=f"`{path}`: {fault.message}") for fault in ignored]
    name = projects.SECRET_ENVIRONMENT
    if given.get(name) and not all(isinstance(given.get(one) or {}, Mapping) for one in (name, ENVIRONMENT)):
        message = f"`{name}` cannot be added to `{ENVIRONMENT}`: each must be a mapping of names to values"
        faults.append(Fault(message, "write each variable in a line of its own, as `NAME: VALUE`"))
    return faults


def _ignored_keys(text: str, path: str) -> Iterator[Fault]:
    """Yield a fault for each key in the `text` of a project's settings that has no effect, because nothing
    uses it or it is repeated later. `path` is that of the file, for the hint.
    """
    used = set(re.findall(r"\w+", " ".join(TEMPLATE.findall(re.sub(r"(?m)^\s*#.*", "", text)))))
    lines: dict[str, int] = {}
    for number, line in enumerate(text.splitlines(), 1):
        if not (key := KEY.match(line)):
            continue
        name, edit = key[1], editing(path, line=number)
        if name in lines:
            message = f"`{name}` in line {lines[name]} has no effect, because line {number} sets it again"
            yield Fault(message, f"{edit}   # merge the two")
        elif not (name.startswith(PREFIX) or name in used or key[2] == "&"):
            near = slips.meant(name, KEYS) or slips.meant(PREFIX + name, KEYS)
            fix = f"did you mean `{near}`" if near else "indent it below its variable, or remove it"
            message = f"`{name}` in line {number} is not a Rabbitry variable, and no template uses it"
            yield Fault(message, f"{edit}   # {fix}")
        if key[2] in (None, "{", "["):
            lines[name] = number


def _of_whole_stack(name: str, around: Vars) -> Fault:
    inventory = Path(str(around.get("inventory_file") or "inventory/local.yml"))
    place = group_files.file_for(group_files.folder_of(inventory), inventory.stem, name)
    message = f"`{name}` differs from the value of the stack, which all projects share"
    return Fault(message, f"{editing(place, name)}   # to change it for all of them; or remove it")


def _at_its_port(program: Program, project: Project) -> Program:
    port = project.ports.get(str(program.get("port")))
    return {**program, "port": port} if port else program


def addresses(name: str, plan: Vars | None, unknown_yet: str) -> Vars:
    """Return the variables with a project's URLs of the broker and of Redis; each has the value
    `unknown_yet` while the plan lacks the project.
    """
    planned = (plan or {}).get("by_app", {}).get(name)
    return {
        variable: planned["celery_app"][key] if planned else unknown_yet for variable, key in URLS.items()
    } | {"stack_app_redis_url": (plan or {}).get("redis_urls", {}).get(name, unknown_yet)}


def kept_labels(apps: Iterable[App], current: str, in_use: Mapping[str, str]) -> list[str]:
    """Return the labels of the applications whose releases stay as they are in a run for the application
    `current`. `in_use` tells, by the names of their passwords, which applications were set up before.

    These are the other projects. A run for a project also keeps the inventory's own applications, as far as
    they are set up, which `in_use`, the passwords of the last run, tells.
    """
    apps = list(apps)
    is_for_project = any(app.get("project") and app["label"] == current for app in apps)
    is_for_project |= bool(current) and current not in {app["label"] for app in apps}
    return [
        app["label"]
        for app in apps
        if app["label"] != current and (app.get("project") or (is_for_project and app["secret"] in in_use))
    ]


def with_servers_only(apps: Iterable[App], current: str, inputs: Inputs) -> list[str]:
    """Return the labels of the applications that have a broker and a backend, but no release or services,
    after a run for the application `current`.

    `up --servers-only` takes nothing from an application that is set up; `up` completes those that it is for.
    """
    before = inputs.stored.servers_only

    def has_servers_only(app: App) -> bool:
        if inputs.servers_only:
            return app["label"] in before or app["secret"] not in inputs.stored.in_use
        is_meant = app["label"] == current if current else not app.get("project")
        return app["label"] in before and not (inputs.servers_only is False and is_meant)

    return [app["label"] for app in apps if has_servers_only(app)]
