"""Reads from a checkout what it offers to its users: verbs, variables, roles, modules, filters, playbooks."""

from __future__ import annotations

import importlib
import inspect
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

import yaml

# What somebody else's playbook may import; the other playbooks are parts of these, or of a verb.
PLAYBOOKS = (
    *("site", "validate", "broker", "backend", "workers", "scheduler", "dashboard", "shells"),
    *("down", "destroy"),
)
PLUGINS = "ansible_collections.rabbitry.stack.plugins"
COLLECTIONS = ".ansible/collections"
# Applications that differ in their environment: the sample, and a Django project that keeps its own results.
APPLICATIONS: tuple[dict[str, str], ...] = (
    {},
    {
        "celery_app_django_settings": "shop.settings",
        "celery_app_secret_key": "key",
        "celery_app_results": "settings",
    },
)

Options = dict[str, dict[str, Any]]


def read(root: Path) -> dict[str, Any]:
    """What the checkout at `root` offers; its code runs in a process of its own, apart from today's."""
    command = [sys.executable, "-P", __file__, str(root)]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(root / COLLECTIONS)}
    done = subprocess.run(
        command, cwd=root, env=environment, capture_output=True, text=True, timeout=120, check=False
    )
    if done.returncode:
        raise RuntimeError(f"{root} cannot be read:\n{done.stderr}")
    found: dict[str, Any] = json.loads(done.stdout)
    return found


def interface(root: Path) -> dict[str, Any]:
    """All of it, as a JSON document."""
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader()  # before anything of the collection is imported: its filters are not found otherwise
    schema = importlib.import_module(f"{PLUGINS}.{_schema(root)}")
    modules, all_filters = [path.stem for path in root.glob("plugins/modules/[!_]*.py")], filters(root)
    return {
        "verbs": verbs(),
        "groups": sorted(schema.GROUPS),
        "host_variables": host_variables(root),
        "inventory": {"group_vars": variables(root, schema.STACK)},
        "roles": entry_points(root),
        "modules": {name: module(name) for name in public(root, "modules", modules)},
        "filters": {name: all_filters[name] for name in public(root, "filters", all_filters)},
        "playbooks": [name for name in PLAYBOOKS if (root / f"playbooks/{name}.yml").is_file()],
        **application(root / "roles/celery_app"),
        **(watcher() if (root / "roles/watch").is_dir() else {}),
    }


def public(root: Path, kind: str, names: Iterable[str]) -> list[str]:
    """Those of the `modules` or `filters` that meta/public.yml lists; up to 1.1.0 all were public."""
    path = root / "meta/public.yml"
    listed = yaml.safe_load(path.read_text("utf-8"))[kind] if path.exists() else None
    return [name for name in names if listed is None or name in listed]


def verbs() -> dict[str, Options]:
    """The options of every verb as Invoke sees them; `word` marks the one that takes a bare word."""
    from invoke.collection import Collection

    tasks = importlib.import_module("tasks")
    command_line = importlib.import_module(tasks.start.__module__)
    # Up to 1.1.0 it had the shorter name.
    named = getattr(command_line, "with_option_names", None) or command_line.named
    found: dict[str, Options] = {}
    for context in Collection.from_module(tasks).to_contexts():
        flags = (*context.flags, *context.flags.aliases)
        options = {
            name: {
                "type": argument.kind.__name__,
                "default": argument.default,
                "flags": [flag for flag in flags if context.flags[flag] is argument],
                "required": argument.positional,
                "word": argument.positional or named([context.name, "word"])[1] == f"--{name}=word",
            }
            for name, argument in context.args.items()
        }
        found |= {str(name): options for name in (context.name, *context.aliases)}
    return found


def host_variables(root: Path) -> list[str]:
    """Those of Ansible's own variables about the way to a host that the stack reads too."""
    from ansible import constants

    known = {name for names in constants.MAGIC_VARIABLE_MAPPING.values() for name in names}
    folders = ("inventory/group_vars/all", "playbooks", "plugins", "rabbitry")
    paths = [
        path for folder in folders for path in (root / folder).rglob("*") if path.suffix in (".py", ".yml")
    ]
    return sorted(known & {word for path in paths for word in re.findall(r"\w+", path.read_text("utf-8"))})


def variables(root: Path, declared: Mapping[str, Any]) -> Options:
    """The decisions of an inventory, with their defaults where these are no expressions."""
    defaults = yaml.safe_load((root / "inventory/group_vars/all/stack.yml").read_text("utf-8"))
    literal = {name: value for name, value in defaults.items() if "{{" not in str(value)}
    return {
        name: _declared(option) | ({"default": literal[name]} if name in literal else {})
        for name, option in declared.items()
    }


def _schema(root: Path) -> str:
    """The module that declares the decisions: releases have it in different places."""
    folder = root / "plugins/plugin_utils"
    paths = [path for path in folder.rglob("*.py") if re.search(r"^STACK = ", path.read_text("utf-8"), re.M)]
    return ".".join(paths[0].relative_to(folder.parent).with_suffix("").parts)


def _declared(option: Any) -> dict[str, Any]:
    """A decision's type and bounds, in the form of `specified`."""
    names = ("type", "choices", "minimum", "maximum", "required", "empty")
    given = {name: getattr(option, name) for name in names}
    found = {name: value for name, value in given.items() if value not in (None, ()) and value is not False}
    if option.elements:
        found["elements"] = _declared(option.elements)
    if option.options:
        found["options"] = {name: _declared(inner) for name, inner in option.options.items()}
    return found


def specified(options: Mapping[str, Any]) -> Options:
    """Options by Ansible's argument specification, each also under its aliases."""
    return {
        name: _specified(option)
        for first, option in options.items()
        for name in (first, *option.get("aliases", ()))
    }


def _specified(option: Mapping[str, Any]) -> dict[str, Any]:
    found = {"type": "str", "default": None} | {
        name: option[name] for name in ("type", "choices", "default", "required") if name in option
    }
    inner = {"options": specified(option["options"])} if option.get("options") else {}
    if found["type"] != "list":
        return found | inner
    return found | {"elements": {"type": option.get("elements", "raw"), **inner}}


def entry_points(root: Path) -> dict[str, Options]:
    """The arguments of the roles, by role and entry point."""
    return {
        f"{path.parts[-3]}/{entry}": specified(spec.get("options", {}))
        for path in root.glob("roles/*/meta/argument_specs.yml")
        for entry, spec in yaml.safe_load(path.read_text("utf-8"))["argument_specs"].items()
    }


class Asked(Exception):
    """A module has said which options it takes."""


def module(name: str) -> Options:
    """The options that a module takes and documents; others are between it and its action."""
    from ansible.module_utils.basic import AnsibleModule

    code = importlib.import_module(f"{PLUGINS}.modules.{name}")
    documented = yaml.safe_load(code.DOCUMENTATION).get("options") or {}
    if not hasattr(code, "main"):  # only the page of an action plugin
        return specified(documented)
    with patch.object(AnsibleModule, "__init__", side_effect=Asked) as asked:
        try:
            code.main()
        except Asked:
            taken = asked.call_args.kwargs["argument_spec"]
    return specified({name: option for name, option in taken.items() if name in documented})


def filters(root: Path) -> dict[str, list[dict[str, Any]]]:
    """The filters with their parameters, without the first one, which is what stands before the `|`."""
    found: dict[str, Callable[..., Any]] = {}
    for path in sorted(root.glob("plugins/filter/*.py")):
        found |= importlib.import_module(f"{PLUGINS}.filter.{path.stem}").FilterModule().filters()
    return {name: parameters(_behind(function))[1:] for name, function in found.items()}


def _behind(function: Callable[..., Any]) -> Callable[..., Any]:
    """Where the parameters are: a filter with `*args` hands them on to the only function that it calls."""
    function = inspect.unwrap(function)
    if all(one.kind is not one.VAR_POSITIONAL for one in inspect.signature(function).parameters.values()):
        return function
    used = inspect.getclosurevars(function)
    modules = [value for value in used.globals.values() if inspect.ismodule(value)]
    of_modules = [getattr(module, name, None) for module in modules for name in function.__code__.co_names]
    called = [
        one
        for one in (*used.nonlocals.values(), *used.globals.values(), *of_modules)
        if inspect.isfunction(one) and one is not function
    ]
    if len(called) != 1:
        raise LookupError(
            f"`{function.__name__}` takes `*args`, and calls {len(called)} functions: name its parameters"
        )
    return called[0]


def parameters(function: Callable[..., Any]) -> list[dict[str, Any]]:
    """What a function takes, in order; what need not be given has a default."""
    return [
        {"name": one.name} | ({} if one.default is one.empty else {"default": one.default})
        for one in inspect.signature(function).parameters.values()
    ]


def application(role: Path) -> dict[str, Any]:
    """What an application is given: variables in its environment, and modules that it can import."""
    from ansible.parsing.dataloader import DataLoader
    from ansible.template import Templar, trust_as_template

    loader = DataLoader()
    given: dict[str, Any] = {"ansible_facts": {}}
    for folder in ("defaults", "vars"):
        given |= loader.load_from_file(str(role / folder / "main.yml"), trusted_as_template=True)

    def resolve(name: str, more: Mapping[str, Any]) -> Any:
        return Templar(loader, {**given, **more}).template(trust_as_template(f"{{{{ {name} }}}}"))

    environment = {name for more in APPLICATIONS for name in resolve("__celery_app_variables", more)}
    with tempfile.TemporaryDirectory() as folder:
        library = shutil.copytree(role / "files/lib", Path(folder, "lib"))
        settings = resolve("celery_app_settings or __celery_app_settings", {})
        (library / "stack_settings.json").write_text(json.dumps(settings), "utf-8")
        sys.path.insert(0, str(library))
        modules = {name: importlib.import_module(name) for name in ("stack_settings", "stack_django")}
    return {
        "environment": sorted(environment),
        "imports": [f"{name}.{one}" for name, code in modules.items() for one in sorted(code.__all__)],
        "functions": {"stack_settings.stack_queue": parameters(modules["stack_settings"].stack_queue)},
    }


def watcher() -> dict[str, list[str]]:
    """What other programs read of the watcher: names of metrics and alert rules, keys of the web hook."""
    metrics, findings, message = (
        importlib.import_module(f"{PLUGINS}.module_utils.watch.{name}")
        for name in ("metrics", "findings", "message")
    )
    prometheus = importlib.import_module(f"{PLUGINS}.plugin_utils.stack.prometheus")
    # Up to 1.0.0 an alert is called a finding.
    alert = getattr(findings, "Alert", None) or findings.Finding
    finding = alert("celery/worker_down", "stack-worker", "it is down", "./inv up", 1.0, 2.0)
    sent = message.message(findings.News(new=(finding,)), "local", "web1", {}).document
    # Up to 1.2.1 the rules are made of the stack's JSON.
    stack = SimpleNamespace(env="local", alerts=SimpleNamespace(dead_letters=1))
    (group,) = prometheus.rules(stack if hasattr(prometheus, "Stack") else {"env": "local"})["groups"]
    return {
        "metrics": sorted(metrics.HELP),
        "alerts": sorted(rule["alert"] for rule in group["rules"]),
        "web_hook": sorted([*sent, *(f"findings[].{key}" for key in sent["findings"][0])]),
    }


def text(document: object, depth: int = 0) -> str:
    """A document as it is kept: JSON with one line for each entry of the third level."""
    if depth == 3 or not isinstance(document, Mapping) or not document:
        return json.dumps(document, sort_keys=True)
    indent = " " * depth
    lines = (f"{indent} {json.dumps(key)}: {text(document[key], depth + 1)}" for key in sorted(document))
    return "{\n" + ",\n".join(lines) + (f"\n{indent}}}" if depth else "\n}\n")


def main(paths: Iterable[str]) -> None:
    """Print what the checkout offers that is named on the command line."""
    (root,) = map(Path, paths)
    sys.path[:0] = [str(root), str(root / COLLECTIONS)]
    sys.stdout.write(text(interface(root)))


if __name__ == "__main__":
    main(sys.argv[1:])
