"""A role alone gives a plain application what `up` gives it."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.repository import ROOT, load
from tests.unit.shared.playbooks import planned_inventories as inventories

pytestmark = pytest.mark.ci

PROGRAMS = ("celery_worker", "celery_beat")
ENTRIES = {"celery_app": "client", **dict.fromkeys(PROGRAMS, "contained")}
# What only the user knows.
NAMED = ("celery_app_source", "celery_app_module", "celery_app_broker_url", "celery_app_result_backend")


@pytest.fixture(scope="module")
def of_up(tmp_path_factory: pytest.TempPathFactory) -> dict[str, object]:
    """The roles' variables under `up`, for an inventory that names only the application."""
    variables = "{stack_app_source: 'existing:/srv/shop', stack_app_module: shop}"
    return inventories.given(tmp_path_factory.mktemp("up"), variables)


def described(folder: Path, variables: dict[str, object]) -> dict[str, object]:
    """The application's variables and files, and the services that the roles make of `variables`."""
    tasks = [
        {"include_role": {"name": f"rabbitry.stack.{role}", "tasks_from": entry}}
        for role, entry in ENTRIES.items()
    ]
    found = "{'variables': celery_app_client.variables, 'files': celery_app_client.files, 'services': "
    found += " + ".join(f"{role}_contained.services" for role in PROGRAMS) + "}"
    tasks.append({"copy": {"dest": str(folder / "found.json"), "content": f"{{{{ {found} | to_json }}}}"}})
    play = {"hosts": "localhost", "gather_facts": False, "vars": variables, "tasks": tasks}
    (folder / "play.yml").write_text(json.dumps([play]))
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "play.yml"],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".ansible/collections")},
        cwd=folder,
        capture_output=True,
        text=True,
        stdin=subprocess.DEVNULL,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads((folder / "found.json").read_text())


def test_the_application_and_its_services_are_the_same(of_up: dict[str, object], tmp_path: Path) -> None:
    # A worker of `up` waits for the stack's servers, which a role alone does not know.
    given = {name: value for name, value in of_up.items() if not name.endswith("_wait_for")}
    installed = {"applications": {"": {"defaults": "celery", "module": "shop"}}}
    alone = {name: of_up[name] for name in NAMED} | {f"__{role}_installed": installed for role in ENTRIES}
    assert described(tmp_path, alone) == described(tmp_path, given)


def test_a_workers_further_options_reach_its_service_under_up(tmp_path: Path) -> None:
    worker = {"name": "a", "arguments": ["-O", "fair"], "unit_options": {"Service": ["CPUQuota=150%"]}}
    variables = json.dumps({"stack_workers": [worker]})
    given = inventories.given(tmp_path, variables)
    service = described(tmp_path, given)["services"][0]
    assert (service["command"][-2:], service["unit_options"]) == (worker["arguments"], worker["unit_options"])


@pytest.mark.long
@pytest.mark.parametrize(
    ("variables", "limit"), [("{stack_celery_set: '5.7'}", 0), ("{stack_longest_task: 300}", 300)]
)
def test_only_a_number_of_the_inventory_limits_the_tasks_of_a_new_stack(variables, limit, tmp_path):
    roles = inventories.given(tmp_path, variables)
    assert (roles["celery_worker_longest_task"], roles["celery_worker_time_limit"]) == (300, limit)
    assert roles["celery_app_defaults"]["queue_type"] == ""


# Where a plain value of defaults/main.yml is not what `up` gives, by the reason.
DIFFERENT = {
    "the user's own": ("celery_app_module", "celery_app_broker_url", "celery_app_result_backend"),
    "fitted to the application; see above": ("celery_worker_workers", "celery_worker_longest_task"),
    "the role does not know whether a beat follows": ("celery_app_beat",),
    "a stack deletes only with stack_prune": ("rabbitmq_remove_unlisted",),
    # The example of celery_worker sets the timeout.
    "released, and another value would restart the servers": (
        *("rabbitmq_consumer_timeout", "rabbitmq_disk_free_limit", "redis_open_files"),
    ),
}


@pytest.mark.parametrize("role", ["rabbitmq", "redis", "celery_app", *PROGRAMS, "flower"])
def test_no_other_default_differs(of_up: dict[str, object], role: str) -> None:
    """An empty default leaves the value to the user, the host or the application."""
    defaults = load(f"roles/{role}/defaults/main.yml")
    plain = {name: value for name, value in defaults.items() if "{{" not in str(value)}
    differing = {
        name
        for name, value in plain.items()
        if value not in ("", [], {}) and str(of_up.get(name, value)) != str(value)
    }
    assert differing == {name for names in DIFFERENT.values() for name in names if name in defaults}
