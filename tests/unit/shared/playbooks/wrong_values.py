"""Gives each documented variable wrong values, and prints what preflight and the roles make of them.

Arguments: an inventory, a seed, the number of draws, and a pattern for the variables.
It needs a process of its own, because Ansible reads its configuration when it is imported. No host is asked:
the facts are those of a healthy one.
"""

from __future__ import annotations

import copy
import datetime
import json
import random
import re
import sys
import traceback
from pathlib import Path
from types import SimpleNamespace

import jinja2
import yaml

ROOT = Path(__file__).resolve().parents[4]
TOGETHER = 16
LINE = "second-line"
WRONG = [
    # Types and shapes.
    *(None, True, 5, 1.5, "many", [], ["many"], [None], [["many"]], {"many": "more"}, {5: None}),
    *([{"many": "more"}], {"many": {"more": ["most"]}}, {"many": f"a\n{LINE}"}, datetime.date(2027, 1, 8)),
    # Ranges.
    *(-1, 0, 70000, 10**30, float("nan"), float("inf")),
    # Texts.
    *("", " ", f"a\n{LINE}", "a\0b", "a b", "é" * 300, "'\"%$(", "../up", "http://[", "-1", "15", "no"),
]
# What no file for a server or a unit may have: a line of the value's own, or Python's way of writing it.
SPOILED = (f"\n{LINE}", "\0", "['many", "{'many", "{'more", "[None]", " None\n", " nan\n", " inf\n", " -1\n")
DESCRIBED = ("rabbitmq", "redis", "flower", "celery_beat", "celery_worker")
# An entry that is right, into which the wrong keys are written.
ENTRIES = {
    "stack_apps": [{"name": "shop", "source": "sample"}],
    "stack_workers": [{"name": "default", "queues": ["default"]}],
    "stack_programs": [{"name": "web", "command": "gunicorn shop.wsgi", "port": 8000}],
    "stack_vhosts": [{"name": "reports"}],
    "stack_users": [
        {
            "name": "reader",
            "permissions": [{"configure": "", "write": "", "read": ""}],
            "topic_permissions": [{"exchange": "amq.topic", "write": "", "read": ""}],
        }
    ],
    "stack_exchanges": [{"name": "events"}],
    "stack_extra_queues": [{"name": "disk"}],
    "stack_bindings": [{"source": "amq.topic", "destination": "default"}],
    "stack_policies": [{"name": "short", "pattern": "^x", "definition": {"max-length": 9}}],
    "stack_operator_policies": [{"name": "cap", "pattern": "^x", "definition": {"max-length": 9}}],
    "stack_parameters": [{"component": "shovel", "name": "move", "value": {"src-uri": "amqp://"}}],
}


def places(option, right):
    """Yield the path to a value, and those to each of its documented keys and entries."""
    yield ()
    if option.elements:
        yield from ((0, *path) for path in places(option.elements, right[0] if right else None))
    for key, inner in (option.options or {}).items():
        yield from ((key, *path) for path in places(inner, (right or {}).get(key)))


def with_value(right, path, value):
    if not path:
        return value
    if path[0] == 0:
        return [with_value(right[0] if right else None, path[1:], value)]
    return {**(right or {}), path[0]: with_value((right or {}).get(path[0]), path[1:], value)}


class Run:
    """Preflight of the inventory's only host, and then the roles' arguments and descriptions."""

    def __init__(self, inventory_file):
        from ansible.plugins.loader import init_plugin_loader

        init_plugin_loader()
        from ansible.inventory.manager import InventoryManager
        from ansible.parsing.dataloader import DataLoader
        from ansible.vars.hostvars import HostVars
        from ansible.vars.manager import VariableManager
        from ansible_collections.rabbitry.stack.plugins.action import preflight

        # Ansible compiles each template anew, which would take half of the time.
        compiled, compile_ = {}, jinja2.Environment.compile

        def once(environment, source, *more):
            key = (str(source), environment.trim_blocks, *more)
            return compiled.get(key) or compiled.setdefault(key, compile_(environment, source, *more))

        jinja2.Environment.compile = once
        self.loader = DataLoader()
        self.loader.set_basedir(str(ROOT / "playbooks"))
        inventory = InventoryManager(self.loader, [inventory_file])
        manager = VariableManager(self.loader, inventory)
        HostVars(inventory, manager, self.loader)
        self.given = manager.get_vars(host=inventory.get_hosts()[0])
        self.options = preflight.role_options(ROOT / "roles", preflight.load)
        preflight.role_options = lambda *_: self.options
        self.specs = {
            role: yaml.safe_load((ROOT / f"roles/{role}/meta/argument_specs.yml").read_text())
            for role in self.options
        }
        self.before = {}

    def faults(self, variables):
        """The refusals of preflight, or [] if the roles can work with the variables; else it raises."""
        from ansible.template import Templar
        from ansible_collections.rabbitry.stack.plugins.action.preflight import ARGUMENTS, ActionModule
        from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import checked_inventory
        from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.facts import host_facts
        from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.application import Application

        from tests.unit.shared.stack.healthy_model import SEEN

        action = SimpleNamespace(_templar=Templar(self.loader))
        arguments = {name: spec["default"] for name, spec in ARGUMENTS.items()}
        inventory = ActionModule.read_inventory(action, {**self.given, **variables}, arguments)
        apps = checked_inventory.applications(inventory.stack)
        facts = {**copy.deepcopy(SEEN), "sources": {}}
        facts["packages"]["rabbitmq-server"]["candidate"] = "4.0.5-6"
        host, _ = checked_inventory.read_roles(
            inventory, {a["label"]: Application() for a in apps}, facts, None
        )
        if not inventory.faults:
            for role in self.options:
                own = {
                    name: one for name, one in host.role_variables[0].items() if name in self.options[role]
                }
                if self.before.setdefault(role, None) != own:
                    self.apply(role, own, host_facts(facts, None))
                    self.before[role] = self.before[role] or own
        return [f"{fault.message}\n{fault.hint}" for fault in inventory.faults]

    def apply(self, role, variables, facts):
        from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
        from ansible.template import Templar, trust_as_template
        from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

        checked = ArgumentSpecValidator(self.specs[role]["argument_specs"]["main"]["options"]).validate(
            variables
        )
        assert not checked.error_messages, checked.error_messages
        if role not in DESCRIBED:
            return
        folder, known = ROOT / "roles" / role, {}
        for pattern in ("defaults/main.yml", "vars/main.yml", "vars/main/*.yml", "vars/Debian.yml"):
            for path in sorted(folder.glob(pattern)):
                known |= self.loader.load_from_file(str(path), trusted_as_template=True)
        known |= variables | {"ansible_facts": facts, "ansible_search_path": [str(folder)]}
        known |= {"inventory_hostname": "localhost", "role_path": str(folder)}
        known |= {f"__{role}_installed": {"applications": {}}}

        def resolved(key):
            template = f"{{{{ __{role}_service.{key} | default({{}}) | rabbitry.stack.resolved }}}}"
            return Templar(self.loader, known).template(trust_as_template(template))

        for definition in resolved("definitions"):
            Service.from_vars(definition)
        place = resolved("place")
        for entry in (*place.get("directories", ()), *place.get("files", ()), *place.get("secret_files", ())):
            assert entry["path"].startswith("/"), entry["path"]
            if entry["path"].endswith(".conf"):
                assert not (found := [text for text in SPOILED if text in entry["content"]]), found


def cases():
    """Yield (variable, path, wrong value, the variable with it, the faults of that variable by itself)."""
    from ansible_collections.rabbitry.stack.plugins.plugin_utils.collection import role_options
    from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema import option, roles, stack

    of_roles = role_options(ROOT / "roles", yaml.safe_load).values()
    for name, one in [*stack.STACK.items(), *(pair for role in of_roles for pair in role.items())]:
        for path in () if one.description.startswith("Internal") else places(one, ENTRIES.get(name)):
            for value in WRONG:
                whole = with_value(ENTRIES.get(name), path, value)
                if name in stack.STACK:
                    yield name, path, value, whole, option.read(name, whole, one)[1]
                else:
                    yield name, path, value, whole, roles.take_wrong({name: whole}, {name: one})


def outcomes(run, drawn):
    """Yield (case, outcome) for cases of different variables, which share a run as long as all goes well."""
    try:
        said = "\n".join(run.faults({name: whole for name, _, _, whole, _ in drawn}))
        named = [case for case in drawn if re.search(rf"\b{case[0]}\b", said)]
    except Exception:
        said, named = traceback.format_exc(-2), []
    if named or not said:
        yield from ((case, "refused" if said else "works") for case in named or drawn)
        parts = [[case for case in drawn if named and case[0] not in {one[0] for one in named}]]
    elif drawn[1:]:
        parts = [drawn[::2], drawn[1::2]]
    else:
        parts = []
        yield drawn[0], said
    for part in filter(None, parts):
        yield from outcomes(run, part)


def main(inventory_file, seed, count, pattern=""):
    run, draw = Run(inventory_file), random.Random(seed)
    assert not (faults := run.faults({})), faults
    every = [case for case in cases() if re.search(pattern, ".".join(map(str, [case[0], *case[1]])))]
    # Most are refused at first sight. The others have further to go, and so most draws are of them.
    passing, refused = ([case for case in every if bool(case[-1]) is state] for state in (False, True))
    drawn = draw.sample(passing, min(int(count) * 3 // 4, len(passing)))
    drawn += draw.sample(refused, len(drawn) // 3)
    while drawn:
        together = [*{case[0]: case for case in drawn[:TOGETHER]}.values()]
        drawn = [case for case in drawn if not any(case is one for one in together)]
        for (name, path, value, *_), outcome in outcomes(run, together):
            print(json.dumps([name, path, repr(value)[:40], outcome]), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
