"""Prints what the roles of each host are given, and stack.json, for an inventory; no host is asked.

Arguments: the inventory, and a JSON file with the facts of every host. It needs a process of its own, because
Ansible reads its configuration when it is imported.
"""

from __future__ import annotations

import json
import sys
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
DOCUMENTS = {
    "stack.json": (
        "rabbitry_plan.described_stack"
        " | rabbitry.stack.stack_description(rabbitry_plan.apps, groups | rabbitry.stack.stack_hosts"
        " | map('extract', hostvars, ['rabbitry_plan', 'described_host']) | list)"
    ),
    "secrets.json": "rabbitry_plan.accounts.secrets",
    "in-use.json": "rabbitry_plan.accounts.in_use",
    "compose": "rabbitry_plan.containers.variables",
}


def main(inventory_file: str, facts_file: str) -> None:
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader()
    from ansible.inventory.manager import InventoryManager
    from ansible.parsing.dataloader import DataLoader
    from ansible.template import Templar, trust_as_template
    from ansible.vars.hostvars import HostVars
    from ansible.vars.manager import VariableManager
    from ansible_collections.rabbitry.stack.plugins.plugin_utils.collection import TABLE
    from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan import gather

    loader = DataLoader()
    loader.set_basedir(str(ROOT / "playbooks"))
    inventory = InventoryManager(loader, [inventory_file])
    manager = VariableManager(loader, inventory)
    HostVars(inventory, manager, loader)
    names = [
        name for name in yaml.safe_load(TABLE.read_text()) if not name.startswith(("wiring_", "rabbitry_"))
    ]

    def resolve(host: object, expression: str, **more: object) -> object:
        templar = Templar(loader, {**manager.get_vars(host=host), **more})
        return templar.template(trust_as_template(f"{{{{ {expression} }}}}"))

    for host in inventory.get_hosts():
        manager.set_host_facts(host.name, json.loads(Path(facts_file).read_text()))
        given = manager.get_vars(host=host)
        found = gather.planned(gather.resolver_of(Templar(loader), given), makes_keys=True)
        assert not (found.faults or found.failures), found.faults or found.failures
        kept = {"rabbitry_plan": found.plan, "wiring_apps": found.plan["apps"]}
        manager.set_nonpersistent_facts(host.name, kept)

    result = {}
    for host in inventory.get_hosts():
        known = [name for name in names if name in manager.get_vars(host=host)]
        every = "{" + ", ".join(f"'{name}': {name}" for name in known) + "}"
        for app in resolve(host, "wiring_apps"):
            result[f"{host.name}/{app['label']}"] = resolve(host, every, wiring_app=app)
    first = inventory.get_hosts()[0]
    result["documents"] = {name: resolve(first, expression) for name, expression in DOCUMENTS.items()}
    json.dump(result, sys.stdout)


if __name__ == "__main__":
    main(*sys.argv[1:])
