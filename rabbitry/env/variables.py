"""Turns the variables of an application's hosts into those for a program on this machine."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Mapping
from urllib.parse import quote

from rabbitry.connections import connect
from rabbitry.dev_shared.own_broker import OwnBroker
from rabbitry.env.description import Description
from rabbitry.env.places import in_json, replace_places
from rabbitry.stack.model import BACKEND, Endpoint, Stack

# Has the names that `env` has set in a shell.
EXPORTED = "RABBITRY_EXPORTED"
# The folder `lib` of any application's description.
LIB = re.compile(r"/\.state/[^/]+/client/[^/]+/lib$")
AS_JSON = ("RABBITRY_SETTINGS", "RABBITRY_PROGRAMS")
# What concerns services only.
OF_SERVICES = re.compile(
    r"PYTHONDONTWRITEBYTECODE|RABBITRY_(?:DEAD_LETTERS|OPEN_FILES|PROGRAMS|TASK_LOG|KEEP_FAILED_ARGUMENTS)"
)
# What only the stack's loader reads.
OF_LOADER = re.compile(
    r"CELERY_LOADER|RABBITRY_(?:DEFAULTS|SETTINGS|QUEUES|OWN_QUEUES|QUEUE_TYPE|EXCHANGE|LONGEST_TASK|SCHEDULER"
    r"|TASK_OUTCOMES)"
)


def _containers(stack: Stack, description: Description) -> dict[str, Endpoint]:
    """Return the endpoint at which this machine reaches each server's container, by container name."""
    servers = dict.fromkeys(description.containers, stack.endpoints.amqp)
    servers |= {BACKEND: stack.endpoints.redis} if description.containers else {}
    return {name: server for name, server in servers.items() if server}


def localized(stack: Stack, description: Description, more: Mapping[str, str] = {}) -> dict[str, str]:
    """All variables of the application's services, with this machine's paths and addresses.

    `more` are further paths, as in `Description.paths`.
    """
    files, containers = {**description.paths, **more}, _containers(stack, description)
    in_url = {old: quote(new) for old, new in files.items()}
    servers = {
        str(endpoint): str(connect.reachable(stack, endpoint))
        for endpoint in stack.endpoints_by_name().values()
    }
    servers |= {f"{name}:{container.port}": str(container) for name, container in containers.items()}

    def here(value: str) -> str:
        if value in containers:
            return containers[value].host
        value = replace_places(value, in_url if "ssl_ca_certs=" in value else files)
        reached = replace_places(value, servers)
        # Of a cluster in containers, this machine reaches only the first broker.
        return value if reached == value else ";".join(dict.fromkeys(reached.split(";")))

    given = dict(description.variables)
    if given.get("HOME") == given["RABBITRY_DATA"]:
        del given["HOME"]
    return {name: in_json(value, here) if name in AS_JSON else here(value) for name, value in given.items()}


def urls(of_services: Mapping[str, str]) -> dict[str, str]:
    """Return the stack's URLs for an application as CELERY_BROKER_URL and CELERY_RESULT_BACKEND, taken from
    `of_services`, the environment variables of its services.
    """
    redis = of_services.get("RABBITRY_RESULT_BACKEND") or of_services["CELERY_RESULT_BACKEND"]
    return {"CELERY_BROKER_URL": of_services["CELERY_BROKER_URL"], "CELERY_RESULT_BACKEND": redis}


def for_own_project(stack: Stack, description: Description, broker: OwnBroker | None) -> dict[str, str]:
    """Return the variables that `env` prints for a project that runs unchanged from its own folder: those of
    its settings, and its broker and result backend URLs.

    Until the project was imported these are the stack's.
    """
    every = localized(stack, description)
    stated = {name: every[name] for name in description.stated if name != "PYTHONPATH"}
    addresses = {"CELERY_BROKER_URL": broker.url, **broker.variables} if broker else urls(every)
    return {name: value for name, value in sorted((stated | addresses).items()) if value}


def for_client(stack: Stack, description: Description, *, is_file: bool = False) -> dict[str, str]:
    """The variables for a program that sends tasks.

    A program may read a `.env` file itself, which cannot put Rabbitry's loader on Python's path. So with
    `is_file` the loader is named only where a sender cannot work without it.
    """
    every = localized(stack, description)
    release = f"{description.home}/current"
    every["PYTHONPATH"] = os.pathsep.join(
        part.removeprefix(f"{release}/")
        for part in every["PYTHONPATH"].split(":")
        if part not in (release, f"{release}/src")
    )
    with_loader = _needs_loader(every) or (stack.has_amqp and not is_file)
    return {
        name: value
        for name, value in sorted(every.items())
        if not OF_SERVICES.fullmatch(name) and (with_loader or not OF_LOADER.fullmatch(name))
    }


def _needs_loader(variables: Mapping[str, str]) -> bool:
    settings = json.loads(variables["RABBITRY_SETTINGS"])
    is_plain = variables["RABBITRY_DEFAULTS"] == "celery" and variables["RABBITRY_QUEUE_TYPE"] == "classic"
    is_for_workers = all(name.startswith("worker_") or name.endswith(".confirm_publish") for name in settings)
    return not (is_plain and is_for_workers and variables["RABBITRY_OWN_QUEUES"])


def users_own(shell: Mapping[str, str]) -> dict[str, str]:
    """The variables of the user's shell without what `env` has set there, perhaps for another project."""
    exported = {EXPORTED, *shell.get(EXPORTED, "").split()}
    own = {name: value for name, value in shell.items() if name not in exported | {"PYTHONPATH"}}
    path = [part for part in shell.get("PYTHONPATH", "").split(os.pathsep) if part and not LIB.search(part)]
    return own | ({"PYTHONPATH": os.pathsep.join(path)} if path else {})


def before_path(variables: Mapping[str, str], shell: Mapping[str, str]) -> dict[str, str]:
    """Return `variables` with the entries of the shell's PYTHONPATH appended to their own PYTHONPATH."""
    entries = [
        part for source in (variables, shell) for part in source.get("PYTHONPATH", "").split(os.pathsep)
    ]
    path = os.pathsep.join(dict.fromkeys(filter(None, entries)))
    return {**variables, **({"PYTHONPATH": path} if path else {})}
