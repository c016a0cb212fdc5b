"""The decisions and the plan reach the roles by one table, which decides nothing."""

from __future__ import annotations

import ast
import re
from dataclasses import fields, is_dataclass

import yaml
from ansible_collections.rabbitry.stack.plugins.plugin_utils.fingerprint import UNDECIDING
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.inputs import Decisions
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import DECISIONS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import STACK

from rabbitry.contributing.settings import COPIED, ROLE_HEAD
from tests.support.repository import files, load, options, python_files, roles, text
from tests.unit.shared.stack.plans import planned

TABLE = "plugins/plugin_utils/plan/table.yml"
MODEL = "inventory/group_vars/all/stack.yml"
TEMPLATES = "rabbitry/templates/app/inventory"
# A default that only says "not given". Any other value would be a decision outside of stack.yml.
NOT_GIVEN = r" \| default\((?:''|false|-1|\[\]|{})\)"
OF_A_RUN = rf"(?:rabbitry_\w+|\(rabbitry_\w+{NOT_GIVEN}\)\[inventory_hostname\]){NOT_GIVEN}(?: \| int)?"
# A decision, a key of the application, a field of the plan, or what a command says about one run.
HANDED_OVER = re.compile(
    r"{{ (?:stack_\w+|(?:wiring_app|wiring_app_roles|rabbitry_plan)[.\w]+|" + OF_A_RUN + ") }}"
)
# Only the role backup reads this file, so that other playbooks work without it.
READS_A_FILE = {"backup_key"}


def test_the_table_has_no_logic() -> None:
    of_roles = {
        name: value for name, value in load(TABLE).items() if not name.startswith(("wiring_", "rabbitry_"))
    }
    assert {name for name, value in of_roles.items() if not HANDED_OVER.fullmatch(value)} == READS_A_FILE


def test_each_field_of_the_plan_that_a_file_names_is_there() -> None:
    plan = planned()
    roots = {"rabbitry_plan": plan, "wiring_app_roles": plan.by_app["app"], "wiring_app": plan.apps[0]}
    paths = [
        path
        for path in files()
        if path.suffix == ".yml" and path.parts[0] in ("playbooks", "troubleshooting")
    ]
    named = {
        one
        for path in (TABLE, *paths)
        for one in re.findall(rf"\b(?:{'|'.join(roots)})(?:\.\w+)+", text(path))
    }

    def is_there(name: str) -> bool:
        value = roots
        for key in name.split("."):
            known = (
                {one.name: getattr(value, one.name) for one in fields(value)}
                if is_dataclass(value)
                else value
            )
            if key not in known:
                return False
            value = known[key]
        return True

    assert len(named) > 100 and [name for name in sorted(named) if not is_there(name)] == []


def test_the_model_holds_only_decisions() -> None:
    assert [name for name in load(MODEL) if not name.startswith("stack_")] == []


def test_the_table_gives_only_variables_that_roles_have() -> None:
    known = {name for role in roles() for name in options(role)}
    assert [name for name in load(TABLE) if name not in known and not name.startswith("wiring_")] == [
        "rabbitry_plan"
    ]


def test_no_role_repeats_the_default_of_a_setting_by_hand() -> None:
    table = {name: str(value).strip("{ }").removeprefix("wiring_app.") for name, value in load(TABLE).items()}
    settings = {name: STACK.get(DECISIONS.get(source, source)) for name, source in table.items()}
    repeated = []
    for role in roles():
        specs = text(f"roles/{role}/meta/argument_specs.yml").partition(ROLE_HEAD)[0]
        by_hand = yaml.safe_load("\n".join(line for line in specs.splitlines() if COPIED not in line))
        defaults = load(f"roles/{role}/defaults/main.yml")
        repeated += [
            name
            for name, option in by_hand["argument_specs"]["main"]["options"].items()
            if "default" in option and (one := settings.get(name)) and one.default == defaults[name]
        ]
    assert repeated == [], f"end the line of each default with:{COPIED}SETTING"


def test_another_clone_of_the_stack_finds_nothing_to_change() -> None:
    """Where a clone has its state and its tools must not count as a change of the host."""
    plan = planned(host={"connection": "local"}, stack_state_dir="/srv/state")
    parts = {role: getattr(plan, role, None) or getattr(plan.by_app["app"], role, None) for role in roles()}
    given = {
        f"{role}_{name}": value for role, part in parts.items() if part for name, value in vars(part).items()
    }
    own = {name for name, value in given.items() if re.search("/srv/(state|uv)", str(value))}
    assert own and own <= UNDECIDING


def test_every_decision_reaches_the_plan_a_role_or_a_playbook() -> None:
    """Neither a comment nor a field of `Decisions` that the plan never reads counts."""
    readers = [TABLE, *(path for path in files() if path.parts[0] == "playbooks" and path.suffix == ".yml")]
    read = {word for path in readers for word in _words(str(load(path)))}
    plan = [ast.parse(text(path)) for path in python_files("plugins/plugin_utils/plan")]
    attributes = {node.attr for tree in plan for node in ast.walk(tree) if isinstance(node, ast.Attribute)}
    read |= {one.name for one in fields(Decisions)} & attributes | set(DECISIONS.values())
    # Two are for use in other decisions, and the actions `guard` and `seal` read the third.
    assert load(MODEL).keys() - read == {
        *("stack_proxy", "stack_no_proxy"),  # action/from_disk.py gives them to modules
        "stack_app_broker_url",
        "stack_app_backend_url",
        "stack_app_redis_url",
        "stack_project",
    }


def test_a_new_environment_is_this_machine_as_the_local_one_is() -> None:
    new, local = load(f"{TEMPLATES}/NAME.yml"), load("inventory/local.yml")
    assert new["all"]["children"]["NAME"] == local["all"]["children"]["local"]


def test_what_a_new_environment_calls_a_default_is_one() -> None:
    given = load(f"{TEMPLATES}/group_vars/NAME.yml")
    shown = {k: v for k, v in _uncommented(f"{TEMPLATES}/group_vars/NAME.yml").items() if k not in given}
    assert shown and sorted({*given, *shown} - STACK.keys()) == []
    model = load(MODEL)
    assert shown == {name: model.get(name) for name in shown}


def test_a_new_environment_explains_each_decision_in_one_line() -> None:
    blocks = text(f"{TEMPLATES}/group_vars/NAME.yml").rstrip().split("\n\n")[1:]
    starts = [
        [line.startswith(("# stack_", "stack_")) for line in block.splitlines()[:2]] for block in blocks
    ]
    assert starts == [[False, True]] * len(blocks)


def _uncommented(path: str) -> dict[str, object]:
    """The document as it is when the decisions in its comments are taken at their word."""
    decisions = re.sub(r"^# (?=stack_|  )", "", text(path), flags=re.M)
    found: dict[str, object] = yaml.safe_load(decisions)
    return found


def test_playbooks_name_no_variable_of_a_role() -> None:
    # Order is a playbook's own business, so it may say that a role need not wait.
    known = {name for role in roles() for name in options(role) if not name.endswith("_wait")}
    playbooks = [path for path in files() if path.parts[0] == "playbooks"]
    assert [f"{path}: {name}" for path in playbooks for name in sorted(known & _words(text(path)))] == []


def _words(body: str) -> set[str]:
    return set(re.findall(r"\w+", body))


def test_the_entry_of_a_role_does_not_differ_by_host() -> None:
    """Ansible would give every host that of the first one; what a whole run is given is the same for all."""
    paths = [path for path in files() if path.parts[0] in ("playbooks", "roles") and path.suffix == ".yml"]
    entries = {entry for path in paths for entry in re.findall(r"tasks_from: .*{{(.*)}}", text(path))}
    assert [entry for entry in entries if not re.fullmatch(r" rabbitry_\w+ ", entry)] == []
