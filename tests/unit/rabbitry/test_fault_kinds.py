"""A fault keeps its kind and its host on the way from Ansible to a command."""

from __future__ import annotations

import json
from pathlib import Path
from subprocess import CompletedProcess

import pytest
from ansible_collections.rabbitry.stack.plugins.callback.events import explanation
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import error, import_check
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.calls import deploy_steps

from rabbitry.ansible import playbooks
from rabbitry.errors import Fault, StackError
from rabbitry.stack.environment import Environment
from tests.unit.shared.playbooks.small_checkout import PLAYBOOK, environment, no_password

__all__ = ["environment", "no_password"]


@pytest.mark.ci
def test_a_fault_has_the_kind_of_its_task_and_its_host(environment: Environment) -> None:
    playbook = environment.root / "playbooks" / "site.yml"
    playbook.write_text(PLAYBOOK + "      vars: {rabbitry_fault_kind: no_export}\n", encoding="utf-8")
    with pytest.raises(StackError) as caught:
        playbooks.run("site", environment, extra={"word": "no"})
    assert [(fault.kind, fault.host) for fault in caught.value.faults] == [("no_export", "here")]


def test_a_fault_crosses_a_result_whole() -> None:
    fault = Fault("gone", "ssh web1", ("no route",), "ssh", "unreachable", "web1")
    (sent,) = json.loads(json.dumps(explanation({"faults": [fault.as_dict()]})))["faults"]
    assert vars(StackError.of([Fault.from_dict(sent)]).faults[0]) == vars(fault)


@pytest.mark.parametrize(("module", "missing"), [("yaml", "yaml"), ("shop", "")])
def test_a_missing_package_crosses_an_image_build_and_a_step(
    tmp_path: Path, module: str, missing: str
) -> None:
    ended = CompletedProcess([], 1, "", f"ModuleNotFoundError: No module named '{module}'")
    with pytest.raises(error.CannotImportError) as caught:
        import_check.read_result(ended, "shop", tmp_path, "app", "")
    result = deploy_steps._as_result(lambda: error.raise_refusal(error.refusal(caught.value)))
    assert result["missing"] == missing


@pytest.mark.parametrize(
    ("said", "shown"),
    [
        ("`w` on srv failed: no database on srv", "`w` on web1 failed: no database on srv"),
        ("host srv is full", "host web1 is full"),
        (
            "rabbit@srv waits on srv-2 and on srv.example.org",
            "rabbit@srv waits on srv-2 and on srv.example.org",
        ),
    ],
)
def test_a_host_has_the_name_that_the_inventory_gives_it(said: str, shown: str) -> None:
    told = explanation(
        {"hostname": "srv", "msg": said, "faults": [{"message": said}], "notes": [said]}, "web1"
    )
    assert (told["msg"], told["faults"][0]["message"], told["notes"][0]["message"]) == (shown,) * 3
