"""The plan gives the roles what release 1.0.0 gave them, so that a host of that release restarts nothing.

That release derived everything in its wiring.yml, which is taken from the history and resolved here.
"""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.unit.shared.playbooks.planned_inventories import CASES, IMAGE, given

pytestmark = pytest.mark.ci

# That release let one application's logins open the data of another: see plan/test_accounts.py.
LOGINS = ("rabbitmq_users", "flower_broker_api_user", "flower_broker_api_password")


def with_shared_logins(now):
    """Put the stack's logins for Redis and Flower in the place of each application's own."""
    now["documents"]["stack.json"].pop("own_logins", None)
    secrets, text = now["documents"]["in-use.json"], json.dumps(now)
    for name in (name for name in secrets if name.startswith(("redis/", "flower/"))):
        server, _, app = name.partition("/")
        text = text.replace(f', "{name}": "{secrets[name]}"', "").replace(f"//rabbitry-{app}:", "//:")
        text = text.replace(secrets[name], secrets[server])
    return json.loads(text)


@pytest.mark.parametrize(
    "case",
    [pytest.param(case, marks=[pytest.mark.long] if number > 1 else []) for number, case in enumerate(CASES)],
)
def test_roles_and_commands_get_what_they_got(case: str, tmp_path: Path) -> None:
    # The release comes first and leaves its passwords and certificates, as on a user's machine.
    was, now = given(tmp_path, case, released=True), given(tmp_path, case, released=False)
    now = with_shared_logins(now)
    assert was.keys() == now.keys() and len(was["documents"]) == 4
    assert now["documents"]["compose"].pop("RABBITRY_RABBITMQ_IMAGE") == IMAGE
    assert all(
        program.pop("bind") for app in now["documents"]["stack.json"]["apps"] for program in app["programs"]
    )
    differing = {
        f"{part}: {name}": (value, now[part].get(name))
        for part, values in was.items()
        for name, value in values.items()
        # This one only tells the controller where to save a report.
        if value != now[part].get(name) and name != "celery_app_facts" and name not in LOGINS
    }
    assert differing == {}


@pytest.mark.long
@pytest.mark.parametrize(("case", "limit"), [("a Celery set", 0), ("the default limit", 300)])
def test_only_a_number_of_the_inventory_limits_the_tasks_of_a_new_stack(case, limit, tmp_path):
    roles = given(tmp_path, case, released=False, defaults="celery")["localhost/app"]
    assert (roles["celery_worker_longest_task"], roles["celery_worker_time_limit"]) == (300, limit)
    assert roles["celery_app_defaults"]["queue_type"] == ""
