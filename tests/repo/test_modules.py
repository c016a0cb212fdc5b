"""A module takes the options of its documentation, and carries out each of their choices."""

from __future__ import annotations

import importlib
from typing import Any
from unittest.mock import patch

import pytest
import yaml
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import HERE
from ansible_collections.rabbitry.stack.plugins.module_utils.host.programs import DOWNLOAD_ARGUMENT
from ansible_collections.rabbitry.stack.plugins.module_utils.services import request, supervisor

from tests.support.repository import ROOT

MODULES = "ansible_collections.rabbitry.stack.plugins.modules"
NAMES = sorted(path.stem for path in (ROOT / "plugins/modules").glob("*.py"))


class Asked(Exception):
    """A module has said which options it takes."""


def plain(option: dict[str, Any], below: str) -> dict[str, Any]:
    """An option without its words and without what only its type says."""
    keys = ("type", "elements", "default", "required", "choices", "no_log")
    found = {key: option[key] for key in keys if option.get(key) not in (None, False, "str")}
    if isinstance(found.get("default"), str):  # the documentation has the paths of Linux
        found["default"] = found["default"].removeprefix(HERE.prefix)
    if below in option:
        found["options"] = {name: plain(one, below) for name, one in option[below].items()}
    return found


@pytest.mark.parametrize("name", NAMES)
def test_options_are_those_of_the_documentation(name: str) -> None:
    module = importlib.import_module(f"{MODULES}.{name}")
    documented = yaml.safe_load(module.DOCUMENTATION)
    assert documented["module"] == name and documented["short_description"]
    yaml.safe_load(getattr(module, "EXAMPLES", "")), yaml.safe_load(module.RETURN)
    if not hasattr(module, "main"):
        return  # an action does it all
    with patch.object(AnsibleModule, "__init__", side_effect=Asked) as asked, pytest.raises(Asked):
        module.main()
    told = {key: plain(one, "suboptions") for key, one in documented.get("options", {}).items()}
    taken = {key: plain(one, "options") for key, one in asked.call_args.kwargs["argument_spec"].items()}
    # The action adds this one, and no task names it.
    assert taken.pop(DOWNLOAD_ARGUMENT) == {"no_log": True}
    # The parts of a dictionary may be explained in words.
    for key in told.keys() & taken.keys():
        if "options" not in told[key]:
            taken[key].pop("options", None)
    assert told == taken


@pytest.mark.parametrize(
    ("name", "option", "table"),
    [
        ("broker", "state", "STATES"),
        ("redis_member", "state", "STATES"),
    ],
)
def test_each_choice_has_its_function(name: str, option: str, table: str) -> None:
    module = importlib.import_module(f"{MODULES}.{name}")
    assert module.ARGUMENTS[option]["choices"] == list(getattr(module, table))


def test_each_supervisor_is_a_choice() -> None:
    assert request.ARGUMENTS["supervisor"]["choices"] == ["", *supervisor.KINDS]
