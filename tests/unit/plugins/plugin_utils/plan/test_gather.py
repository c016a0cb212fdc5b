"""The plan in a real run of Ansible: what it writes, what an inventory can override, what it refuses."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.unit.shared.playbooks.team_folder import PLAYBOOK, run, shown, team

__all__ = ["team"]

pytestmark = pytest.mark.ci


def state(team: Path) -> dict[str, bytes]:
    return {str(path): path.read_bytes() for path in (team / ".state").rglob("*") if path.is_file()}


def test_check_mode_writes_no_password_and_no_key_and_uses_those_that_are_there(team: Path) -> None:
    secrets = "shown: '{{ [redis_password, rabbitmq_certificate.key, rabbitmq_users | last] }}'\n"
    variables = secrets + "stack_tls: only\nstack_users: [{name: ann}]\n"
    password, key, user = shown(run(team, variables, "--check"))
    assert len(password) == len(user["password"]) == 32 and "PRIVATE KEY" in key
    assert state(team) == {} and not list((team / "home").rglob("secrets"))
    made, written = shown(run(team, variables)), state(team)
    assert made[0] != password and shown(run(team, variables, "--check")) == made
    shown(run(team, variables.replace("ann", "bob") + "stack_tls_names: [new.example.org]", "--check"))
    assert state(team) == written


def test_check_mode_leaves_the_state_as_it_is_and_later_tasks_see_what_it_would_write(team: Path) -> None:
    documents = "{stack.json: {planned: '{{ planned }}'}, backup/more.json: '{{ planned }}'}"
    task = f"- rabbitry.stack.document: {{directory: '{{{{ stack_state_dir }}}}', documents: {documents}}}"
    (team / "show.yml").write_text(PLAYBOOK.replace("- ansible.builtin.debug", f"{task}\n    - debug"))
    variables = "shown: \"{{ lookup('file', watch_stack_file) | from_json }}\"\n"
    assert shown(run(team, f"{variables}planned: shop")) == {"planned": "shop"}
    before = state(team)
    key = "{{ lookup('password', stack_state_dir ~ '/secrets/secret_key') }}"
    variables += f'planned: blog\nstack_app_environment: {{KEY: "{key}"}}'
    assert shown(run(team, variables, "--check")) == {"planned": "blog"}
    assert state(team) == before


def test_group_vars_all_overrides_a_roles_variable_and_a_decision_may_use_one(team: Path) -> None:
    variables = """
        redis_port: 7000
        stack_app_environment: {PORTS: "{{ redis_port }} {{ rabbitmq_port | default(1) }}"}
        shown: "{{ celery_app_environment }}"
    """
    assert shown(run(team, variables)) == {"PORTS": "7000 5672"}


def test_all_mistakes_are_named_and_none_keeps_a_stack_from_being_stopped(team: Path) -> None:
    variables = """
        stack_amqp_port: abc
        stack_vhost: "{{ nothing }}"
        shown: "{{ rabbitry_plan.containers.brokers }}"
    """
    refused = run(team, variables)
    assert refused.returncode == 2
    assert "`stack_amqp_port` is `abc`" in refused.stdout and "`stack_vhost` cannot be" in refused.stdout
    assert shown(run(team, variables, "-e", "rabbitry_tolerant=true")) == ["rabbitmq-server"]


def test_queues_that_cannot_be_declared_keep_no_stack_from_being_stopped(team: Path) -> None:
    variables = "{stack_queues: [tasks.dead], shown: '{{ rabbitry_plan.broker.api }}'}"
    refused = run(team, variables)
    assert refused.returncode == 2 and "tasks.dead" in refused.stdout
    assert shown(run(team, variables, "-e", "rabbitry_tolerant=true")) == "http://127.0.0.1:15672"
