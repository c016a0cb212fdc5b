"""A healthy model, and the faults that changes to it bring."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import LINUX
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.groups import STACK_GROUPS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.fault import Fault
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import variables
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import questions
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.ports import WantedPort
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.wanted import Wanted
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import APP_KEYS

from tests.support.repository import load

FILE = "inventory/group_vars/all/stack.yml"
DEFAULTS = {name: value for name, value in load(FILE).items() if "{{" not in str(value)}
HEALTHY: dict[str, Any] = {
    **DEFAULTS,
    "stack_env": "local",
    "stack_runs_on": "hosts",
    "stack_state_dir": "/tmp/state",
    "stack_bind": "127.0.0.1",
    "stack_address": "web1",
    "stack_tls": "off",
    "stack_erlang_cookie": "",
    "stack_vhost": "app",
    "stack_user": "app",
    "stack_vhosts": [{"name": "reports", "default_queue_type": "quorum", "limits": {"max-queues": 9}}],
    "stack_users": [
        {
            "name": "reader",
            "tags": ["monitoring"],
            "permissions": [{"vhost": "reports", "configure": "", "write": "^events", "read": "^$"}],
            "topic_permissions": [
                {"vhost": "reports", "exchange": "events", "write": "^eu[.]", "read": ".*"},
                {"exchange": "amq.topic", "write": "", "read": ""},
            ],
            "limits": {"max-channels": 5},
        }
    ],
    "stack_exchanges": [{"vhost": "reports", "name": "events", "type": "topic"}],
    "stack_extra_queues": [{"vhost": "reports", "name": "disk", "arguments": {"x-max-length": 9}}],
    "stack_bindings": [
        {"vhost": "reports", "source": "events", "destination": "disk", "routing_key": "*.error"},
        {"source": "tasks", "destination": "math", "routing_key": "sums"},
    ],
    "stack_policies": [{"name": "short", "pattern": "^x", "definition": {"max-length": 9}}],
    "stack_operator_policies": [
        {"vhost": "reports", "name": "cap", "pattern": "", "apply-to": "queues", "definition": {"expires": 9}}
    ],
    "stack_parameters": [{"component": "shovel", "name": "s", "value": {"src-uri": "amqp://"}}],
    "stack_app_django_settings": "shop.settings",
    "stack_app_secret_key": "s3cret-key",
    "stack_app_release_commands": ["python -m django migrate --noinput", ["python", "-m", "load", 3]],
    "stack_app_results": "settings",
    "stack_app_environment": {"LANG": "C.UTF-8", "RETRIES": 3},
    "stack_app_broker_url": "amqp://app:secret@127.0.0.1:5672/app",
    "stack_app_backend_url": "redis://:secret@127.0.0.1:6379/0",
    "stack_app_redis_url": "redis://:secret@127.0.0.1:6379/8",
    "stack_rabbitmq_vendor_version": "4.2.10",
    "stack_home": "/opt/rabbitry",
    "stack_celery_set": "5.7",
    "stack_queue_type": "quorum",
    "stack_longest_task": 0,
    "stack_queues": ["default", "math"],
    "stack_workers": [
        {"name": "default", "queues": ["default", "math"], "concurrency": 2, "autoscale": None}
    ],
    "stack_programs": [
        {"name": "web", "command": "gunicorn shop.wsgi", "port": 8000, "health": "/healthz", "replicas": 2}
    ],
    "stack_watch": True,
    "stack_watch_notify": ["mailto:ops@example.org"],
    "stack_dead_letter_limit": 100000,
    "stack_metrics": False,
    "stack_backup": {"at": "03:15", "days": 7, "key": "/root/backup.key"},
    "stack_shell_path_users": ["dev"],
    **{f"stack_{name}_password": "s3cret" for name in ("app", "admin", "monitor", "redis", "flower")},
}
EVERYWHERE = {group: ["web1"] for group in STACK_GROUPS}


def faults_of(
    changes: Mapping[str, Any], groups: Mapping[str, list[str]] = EVERYWHERE, **more: Any
) -> list[Fault]:
    checked, refused = variables.read_model({**HEALTHY, **changes})
    stack = variables.as_stack(checked)
    faults = [fault for found in refused.values() for fault in found]
    return faults + questions.check(stack, questions.TargetHost(host="web1", groups=groups, **more))


def app_with(keys: Mapping[str, Any]) -> dict[str, Any]:
    """An application with these keys, and no value for its other settings."""
    return {**dict.fromkeys(APP_KEYS), "client": {}, **keys}


def system_with(keys: Mapping[str, Any]) -> dict[str, Any]:
    """The probe's `os` of a Linux with these keys."""
    texts = dict.fromkeys(("architecture", "version", "codename", "name"), "")
    return {"system": "Linux", "like": [], **texts, **keys}


def program(**changes: Any) -> dict[str, Any]:
    one = {"name": "web", "command": "gunicorn shop.wsgi", "port": 8000, **changes}
    return {"stack_programs": [{key: value for key, value in one.items() if value != "absent"}]}


def worker(**changes: Any) -> dict[str, Any]:
    one = {"name": "default", "queues": ["default", "math"], **changes}
    return {"stack_workers": [{key: value for key, value in one.items() if value != "absent"}]}


WANTED = Wanted(
    host="web1",
    env="local",
    groups=tuple(STACK_GROUPS),
    ports=(
        WantedPort(number=5672, bind="127.0.0.1", purpose="AMQP", variable="stack_amqp_port"),
        WantedPort(number=4369, bind="127.0.0.1", purpose="epmd", shared_with=("epmd", "systemd")),
    ),
    disk_limit=200_000_000,
    processes=2,
)
SEEN: dict[str, Any] = {
    "ahead": [0.0, 0.1],
    "permits_deprecated": False,
    "needs_quorum": False,
    "applications": {},
    "network": {"tls": {}, "has_address": False},
    "os": system_with(
        {"system": "Linux", "id": "debian", "version": "13", "name": "Debian GNU/Linux 13 (trixie)"}
    ),
    "layout": LINUX.facts(),
    "uid": 0,
    "user": "root",
    "python": {"version": "3.13.5", "executable": "/usr/bin/python3"},
    "package_manager": "apt",
    "cpus": 2,
    "container": "",
    "supervisor": "systemd",
    "host_name": "web1",
    "resolve_error": "",
    "memory": {"total": 4 * 2**30, "available": 2 * 2**30},
    "disks": [
        {"path": path, "device": 1, "free": 10 * 2**30} for path in ("/var/lib", "/usr", "/opt/rabbitry")
    ],
    "packages": {"rabbitmq-server": {"installed": "", "candidate": ""}},
    "listeners": [],
    "strangers": [],
    "unrecorded": [],
    "data": {"rabbitmq": False},
    "recorded": {},
    "running": [],
    "vendor": False,
    "seal": None,
    "env": "",
    "run": None,
    "passwords": "",
    "drift": [],
    "managed": [],
    "cookie": None,
    "limits_memory": False,
    "suspicions": [],
    "by_hand": [],
    "additions": [],
}


def listener(port: int, program: str = "nginx", **more: Any) -> dict[str, Any]:
    """A listening socket as the probe reports it, held by a program that is not ours."""
    common: dict[str, Any] = {"address": "127.0.0.1", "pid": 4242, "user": "root", "unit": "", "service": ""}
    return {**common, "command": "", "suspects": [], "ours": False, "port": port, "program": program, **more}
