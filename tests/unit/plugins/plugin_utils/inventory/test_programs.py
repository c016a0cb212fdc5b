"""What preflight refuses in `stack_programs`, and what of them reaches the roles."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.programs import (
    app_programs,
    program_variables,
)

from tests.unit.shared.stack.healthy_model import EVERYWHERE, faults_of, program


@pytest.mark.parametrize(
    ("changes", "message", "hint"),
    [
        (program(comand="x"), "(web)` is not known: did you mean `command`", "rename `comand` to `command`"),
        (program(command="absent"), "`stack_programs[0] (web)` has no `command`", "add `command: gunicorn"),
        (program(port=80), "`stack_programs[0].port` is `80`", "write `port: 8000`"),
        (program(health="healthz"), "must be a path such as `/healthz`", "write `health: /healthz`"),
        (program(port=5672), "port 5672 is used twice", "give `stack_programs (web).port` another port"),
        (program(port=5554, replicas=2), "port 5555 is used twice", "`stack_programs (web).port`"),
        (program(port="absent", health="/"), "(web)` has `health` and no `port`", "write `port: 8000`"),
        (program(port="absent", command="x $PORT"), "has `$PORT` in its command and no `port`", "8000"),
        (program(socket=True), "(web)` has both `port` and `socket`", "remove one"),
        (program(command="x $SOCKET"), "has `$SOCKET` in its command and no `socket`", "`socket: true`"),
        (program(command="a && b"), "has `&&`, but is run without a shell", "[sh, -c, 'a && b']"),
        (program(hosts=["web9"]), "has `web9`, which is neither a host nor a group", "write one of web1"),
        (program(environment={"A-B": 1}), "`A-B` in `stack_programs (web).environment`", "letters"),
        (
            {"stack_programs": program()["stack_programs"] + program(port=8001)["stack_programs"]},
            "2 programs would have the service name `stack-program-web`",
            "another name",
        ),
        ({"stack_runs_on": "compose"}, "`stack_programs` works on hosts only", "./inv up --on hosts"),
    ],
)
def test_a_wrong_program_is_refused(changes: dict[str, Any], message: str, hint: str) -> None:
    matching = [fault for fault in faults_of(changes) if message in fault.message]
    assert len(matching) == 1, faults_of(changes)
    assert hint in matching[0].hint


def test_a_host_with_a_program_has_the_application() -> None:
    (fault,) = faults_of({}, {**EVERYWHERE, "programs": ["web1", "web2"]})
    assert "host web2 in the group `programs` is not in the group `workers`" in fault.message


def test_a_host_may_have_programs_and_no_worker() -> None:
    none = {"stack_workers": [], "stack_bind": "0.0.0.0"}
    groups = {**EVERYWHERE, "workers": ["web1", "web2"]}
    elsewhere = {"app": [{"name": "default", "queues": ["default", "math"]}]}
    assert faults_of(none, groups, workers_elsewhere=elsewhere) == []
    assert "`stack_workers` is empty on every host" in faults_of(none)[0].message


def test_variables_of_a_program_go_into_the_environment_file_alone() -> None:
    web = {"name": "web", "command": "x", "hosts": ["a"], "environment": {"TOKEN": "s3cret", "RETRIES": 3}}
    app = {"label": "app", "programs": [web]}
    assert app_programs([app], "a", {}) == {"app": [{"name": "web", "command": "x"}]}
    assert app_programs([app], "b", {}) == {"app": []}
    found = program_variables([web, {"name": "other", "command": "x"}])
    assert json.loads(found["RABBITRY_PROGRAMS"]) == {"web": {"TOKEN": "s3cret", "RETRIES": "3"}}
    assert program_variables([]) == {}
