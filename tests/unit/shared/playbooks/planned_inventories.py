"""Inventories of many kinds, and the variables that Ansible gives the roles for each."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout

from tests.support.repository import ROOT, files, needs_history

RELEASE, IMAGE = "8e389a4b", "rabbitmq:4.2.9-management"

GROUPS = ("brokers", "backends", "workers", "scheduler", "dashboard")
LOCAL = {group: {"localhost": {"ansible_connection": "local"}} for group in GROUPS}
WORKER = {group: hosts for group, hosts in LOCAL.items() if group not in ("brokers", "backends")}
SERVERS = {f"q{n}": {"ansible_host": f"192.0.2.{n}"} for n in (1, 2, 3)}
CLIENTS = {"w1": {}, "w2": {"stack_workers": [{"name": "other", "queues": ["math"], "pool": "solo"}]}}
CLUSTER = {"brokers": SERVERS, "backends": SERVERS, "workers": CLIENTS, "scheduler": CLIENTS}
CLUSTER |= {"dashboard": {"w2": {}}, "monitoring": {"w1": {}}}
APART = {"brokers": {"q1": SERVERS["q1"]}, "backends": {"q2": {}}} | dict.fromkeys(GROUPS[2:], {"w1": {}})  # noqa: RUF024
APPS = """
stack_apps:
  - {name: shop, django_settings: shop.settings, environment: {URL: "{{ stack_app_broker_url }}"}}
  - {name: mails, queues: [a, b], celery_set: "5.6", flower: false, task_records: [], password: given}
"""
OBJECTS = """
stack_vhosts: [{name: reports}]
stack_users: [{name: ann, permissions: [{configure: a, write: b, read: c}]}, {name: bob, password: his}]
stack_exchanges: [{name: events, type: fanout}]
stack_extra_queues: [{name: audit}, {name: old, type: classic, vhost: reports}]
stack_bindings: [{source: events, destination: audit}]
stack_policies: [{name: short, pattern: "^audit$", definition: {max-length: 5}}]
stack_parameters: [{component: shovel, name: s, value: {src-uri: "{{ stack_app_broker_url }}"}}]
"""
ENVIRONMENT = """
stack_app_environment: {ZIP: 0042, DEBUG: no, CACHE: "{{ stack_app_backend_url | replace('/0', '/3') }}"}
stack_programs: [{name: web, command: serve, port: 8000, environment: {RATE: 1.10}}]
"""
OVERRIDES = "{redis_master_name: main, flower_task_events: false, rabbitmq_port: 5999, rabbitmq_policies: []}"
MANAGED = "stack_broker_url: amqps://me:pw@a.example.org/v;amqps://me:pw@b.example.org/v\n"
CASES = {
    "objects and environment": (LOCAL, OBJECTS + ENVIRONMENT),
    "cluster with TLS": (
        CLUSTER,
        "{stack_bind: 0.0.0.0, stack_tls: only}",
    ),
    "local": (LOCAL, ""),
    "a Celery set": (LOCAL, "{stack_celery_set: '5.7'}"),
    "the default limit": (LOCAL, "{stack_longest_task: 300}"),
    "several applications": (LOCAL, APPS + "stack_tls: both\nstack_home: /srv/stack"),
    "apart": (APART, "{stack_tls: both, stack_tls_names: [mq.example.org], stack_watch_restart: true}"),
    "overrides": (CLUSTER, OVERRIDES),
    "TLS between nodes": (CLUSTER, "{stack_cluster_tls: true, stack_tls: off}"),
    "Redis as broker": (LOCAL, "{stack_broker: redis, stack_backup: {at: '04:00', days: 1}}"),
    "containers": (LOCAL, "{stack_runs_on: compose}"),
    "cluster in containers": (
        LOCAL,
        "{stack_runs_on: compose, stack_broker_nodes: 3, stack_open_files: 900000}",
    ),
    "managed": (WORKER, MANAGED + "stack_backend_url: rediss://cache.example.org/2"),
    "managed with API": (
        WORKER,
        MANAGED
        + "stack_broker_api_url: https://watcher@a.example.org\nstack_backend_url: redis://u:p@r:7000",
    ),
    "managed Redis as broker": (
        WORKER,
        "{stack_broker: redis, stack_backend_url: 'redis://:p@r.example.org'}",
    ),
    "Mac": (LOCAL, "{stack_tls: only, stack_backup: {weeks: 1}}"),
}
EXAMPLES = [path for path in files() if path.match("examples/*/group_vars/*.yml")]
CASES |= {f"example {path.stem}": (LOCAL, (ROOT / path).read_text()) for path in EXAMPLES}


def given(
    folder: Path, case: str, *, released: bool, defaults: str = "stack"
) -> dict[str, dict[str, object]]:
    groups, variables = CASES[case]
    inventory = folder / "inventory"
    shutil.rmtree(inventory, ignore_errors=True)
    shutil.copytree(ROOT / "inventory/group_vars/all", inventory / "group_vars/all")
    children = {name: {"hosts": hosts} for name, hosts in groups.items()}
    (inventory / "shop.yml").write_text(
        yaml.safe_dump({"all": {"children": {"shop": {"children": children}}}})
    )
    (inventory / "group_vars/shop.yml").write_text(variables)
    if released:
        needs_history(RELEASE)
        command = ["git", "show", f"{RELEASE}:inventory/group_vars/all/wiring.yml"]
        (inventory / "group_vars/all/wiring.yml").write_bytes(subprocess.check_output(command, cwd=ROOT))
    # As the hosts of that release say of each application.
    labels = ["app", *re.findall(r"name: ([\w-]+)", variables)]
    (folder / ".state/shop").mkdir(parents=True, exist_ok=True)
    facts: dict[str, dict[str, object]] = {one: {"defaults": defaults} for one in labels}
    for db, name in enumerate(labels[1:] if "stack_apps" in variables else ()):
        facts[name]["db"] = db
    (folder / ".state/shop/applications.json").write_text(json.dumps(facts))
    host = layout.darwin("/opt/homebrew", "ann", "staff", "/Users/ann") if case == "Mac" else layout.LINUX
    engine = {"files": 70000, "brokers": {"rabbitry-shop": IMAGE}}
    probed = {"supervisor": "systemd", "layout": host.facts(), "engine": engine}
    probed |= {
        "python": {"executable": "/usr/bin/python3.13"},
        "newer": [{"role": "redis", "pin": "redis=9"}],
    }
    (folder / "facts.json").write_text(json.dumps({"rabbitry": probed}))
    own = {
        name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "RABBITRY_"))
    }
    own |= {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_HOME": str(folder / "home")}
    own |= {"ANSIBLE_VARS_ENABLED": "host_group_vars"} if released else {"RABBITRY_BY_COMMAND": "1"}
    command = [
        sys.executable,
        "-m",
        "tests.released.role_variables",
        inventory / "shop.yml",
        folder / "facts.json",
    ]
    done = subprocess.run(
        command, cwd=ROOT, env=own, capture_output=True, text=True, stdin=subprocess.DEVNULL
    )
    assert done.returncode == 0, done.stderr[-3000:]
    return json.loads(done.stdout)
