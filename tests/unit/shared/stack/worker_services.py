"""The services that the role celery_worker describes, from its own variables and without Ansible."""

from __future__ import annotations

from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import celery_programs, celery_workers
from jinja2 import StrictUndefined
from jinja2.nativetypes import NativeEnvironment

from tests.support.repository import load

JINJA = NativeEnvironment(undefined=StrictUndefined)
JINJA.filters |= {
    "rabbitry.stack.celery_watched": celery_workers.watched,
    "rabbitry.stack.celery_worker_services": celery_workers.celery_worker_services,
    "rabbitry.stack.celery_program_services": celery_programs.celery_program_services,
}
DEFAULTS = {
    "app": "",
    "home": "/opt/rabbitry",
    "module": "shop",
    "user": "celery",
    "group": "celery",
    "environment_file": "/etc/rabbitry/celery.env",
    "wait_for": ["127.0.0.1:5672"],
    "exact_keys": [],
    "bind": "127.0.0.1",
    "programs": [],
}


def services(*workers, longest_task=300, **given):
    """The services of `workers`. `given` are variables of the role, without its name."""
    values = DEFAULTS | {"time_limit": longest_task} | given
    variables = {f"celery_worker_{name}": value for name, value in values.items()}
    variables["__celery_worker_layout"] = {"run": "/run/rabbitry", "libexec": "/opt/rabbitry/libexec"}
    variables["__celery_worker_fitted"] = {"workers": workers, "longest_task": longest_task}
    role = load("roles/celery_worker/vars/main.yml")
    for name in ("__celery_worker_common", "__celery_worker_command", "__celery_worker_launcher"):
        variables[name] = rendered(role[name], variables)
    return rendered(role["__celery_worker_service"]["definitions"], variables)


def arguments(worker, time_limit):
    """The words of a worker's command after `celery worker`."""
    (service,) = services(worker, time_limit=time_limit)
    return service["command"][4:]


def rendered(value, variables):
    if isinstance(value, dict):
        return {key: rendered(one, variables) for key, one in value.items()}
    if isinstance(value, list):
        return [rendered(one, variables) for one in value]
    return JINJA.from_string(value).render(variables)
