"""Checks the roles' variables that an inventory sets, also for the bounds and forms that their specs lack."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..fault import Fault
from . import broker
from .option import NOTHING, Option, read, refuse

PEM = Option("its PEM text", required=True, lines=True, secret=True)
VHOST = {"vhost": Option("its virtual host", form="broker name", required=True, example="/")}
OBJECTS = {
    "exchanges": broker.EXCHANGE,
    "queues": broker.QUEUE,
    "bindings": broker.BINDING,
    "(operator_)?policies": broker.POLICY,
    "parameters": broker.PARAMETER,
}
# {names of variables: what their options get}
RULES: dict[str, dict[str, Any]] = {
    r".*_port": {"maximum": 65535},
    r".*_(timeout|seconds|open_files|databases|down_after|ticktime|keep_releases|(?<!tls_)port)": {
        "minimum": 1
    },
    r".*_(dir|directory|home|environment_file)": {"form": "absolute path"},
    r".*_bind": {"form": "addresses"},
    r"(celery_.*|flower)_(user|group)": {"form": "unix group", "empty": False},
    r"(celery_(beat|worker)|flower)_app|celery_app_name": {"form": "application"},
    r".*_wait_for": {"elements": Option("an address", form="address with port", example="db1:5432")},
    r"celery_app_broker_url": {"empty": False},
    r".*_module": {"form": "module"},
    r".*_(trusted_ca|key|command)": {"lines": True},
    r".*_commands": {"elements": Option("a command", type="raw", form="command", example="make")},
    r".*_certificate": {"some_options": dict.fromkeys(("certificate", "key", "ca"), PEM)},
    r"rabbitmq_node_name": {"form": "node", "empty": False},
    r"rabbitmq_cluster_nodes": {"elements": Option("a node", form="node", example="rabbit@q1")},
    **{
        f"rabbitmq_{kind}": {"elements": Option("", type="dict", form="json", some_options=keys | VHOST)}
        for kind, keys in OBJECTS.items()
    },
    r"rabbitmq_memory_high_watermark": {"form": "watermark", "scalars": True},
    r"rabbitmq_disk_free_limit": {"form": "size", "scalars": True},
    r"redis_max_memory": {"form": "redis size", "scalars": True, "empty": False},
    r"monitoring_retention": {"form": "duration", "empty": False},
}
# {variable with lines of a server's configuration: what to write in place of a list, if it takes none}
SETTINGS = {"rabbitmq_settings": "a key for each entry, as in `auth_mechanisms.1`", "redis_settings": ""}


def take_wrong(values: dict[str, Any], options: Mapping[str, Option]) -> list[Fault]:
    """Return the faults in the `values` of the variables in `options`, and remove these values."""
    faults: list[Fault] = []
    for name, option in options.items():
        if name not in values or option.description.startswith("Internal."):
            continue
        value, found = read(name, values[name], _bounded(name, option))
        if values[name] is None:
            # A role gets that as it is, and not its default or an empty mapping.
            found = [refuse(name, None, option, ValueError(NOTHING))]
        if found := found or [*(_check_lines(name, value) if name in SETTINGS else ())]:
            del values[name]
            faults += found
    return faults


def _bounded(name: str, option: Option) -> Option:
    # Ansible accepts a number for a text, but gives it to the role as it is.
    elements = option.elements and replace(option.elements, scalars=False)
    option = replace(option, minimum=0 if option.type == "int" else None, scalars=False, elements=elements)
    if option.default and (option.choices or option.type == "path"):
        option = replace(option, empty=False)
    for names, more in RULES.items():
        option = replace(option, **more) if re.fullmatch(names, name) else option
    return option


def _check_lines(variable: str, settings: Mapping[object, object]) -> Iterator[Fault]:
    """Yield a fault for each setting that is not a name with one line. Its value may be a secret."""
    for key, value in settings.items():
        items = value if isinstance(value, list) and not SETTINGS[variable] else [value]
        if not isinstance(key, str) or not re.fullmatch(r"[^\s=#][^\n=]*", key):
            yield Fault(f"`{key}` in `{variable}` is not the name of a setting", f"correct `{variable}`")
        elif not all(isinstance(item, str | int | float) and str(item).isprintable() for item in items):
            what = isinstance(value, list) and SETTINGS[variable]
            message = f"`{key}` in `{variable}` must be one line of text, a number, true or false"
            yield Fault(message, f"write {what or 'its value as the server reads it, in quotes'}")
