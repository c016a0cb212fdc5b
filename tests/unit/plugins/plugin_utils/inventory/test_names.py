"""The model's specification itself, misspelt variables, and role variables read by their argument specs."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.action.preflight import load
from ansible_collections.rabbitry.stack.plugins.plugin_utils.collection import role_options
from ansible_collections.rabbitry.stack.plugins.plugin_utils.fault import Fault
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import variables
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import questions
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.option import Option, read
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.roles import take_wrong
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import STACK

from rabbitry.stack.environment import ROOT
from tests.unit.shared.stack.healthy_model import FILE, HEALTHY, faults_of


def test_a_healthy_model_has_no_fault() -> None:
    assert faults_of({}) == []


def test_the_healthy_model_gives_every_variable_of_the_spec() -> None:
    assert set(HEALTHY) == set(STACK)


def test_the_spec_has_exactly_the_variables_of_the_inventory() -> None:
    inventory = yaml.safe_load((ROOT / FILE).read_text(encoding="utf-8"))
    assert set(inventory) == set(STACK)


OF_ROLES = {name: one for role in role_options(ROOT / "roles", load).values() for name, one in role.items()}
KNOWN, PREFIXES = questions.names({"redis": {"redis_port": Option(description="")}, "service": {}})


@pytest.mark.parametrize(
    ("name", "message", "hint"),
    [
        (
            "stack_queus",
            "the variable `stack_queus` is not known: did you mean `stack_queues`",
            "to `stack_queues`",
        ),
        ("stack_zzz", "the variable `stack_zzz` is not known", "remove `stack_zzz`"),
        (
            "redis_prot",
            "the variable `redis_prot` is not known: did you mean `redis_port`",
            "to `redis_port`",
        ),
        (
            "stcak_bind",
            "the variable `stcak_bind` is not known: did you mean `stack_bind`",
            "to `stack_bind`",
        ),
        (
            "stak_queues",
            "the variable `stak_queues` is not known: did you mean `stack_queues`",
            "to `stack_queues`",
        ),
        (
            "reddis_port",
            "the variable `reddis_port` is not known: did you mean `redis_port`",
            "to `redis_port`",
        ),
    ],
)
def test_a_misspelt_variable_is_refused(name: str, message: str, hint: str) -> None:
    (fault,) = variables.unknown_names({name: "{{ any }}", "stack_bind": ""}, KNOWN, PREFIXES)
    assert fault.message.startswith(message)
    assert hint in fault.hint


@pytest.mark.parametrize(
    "name", ["ansible_user", "slack_user", "service_account", "my_stack_queues", "wiring_x", "inventory_dir"]
)
def test_variables_of_others_are_left_alone(name: str) -> None:
    assert variables.unknown_names({name: 1}, KNOWN, PREFIXES) == []


@pytest.mark.parametrize(
    ("name", "value", "is_renamed"),
    [
        ("stack_queus", ["a"], True),
        ("stack_queus", {"a": 1}, False),
        ("stack_logfile", "/var/log/a", False),
        ("stack_admin_password_hash", "AAAA", False),
    ],
)
def test_a_name_is_suggested_only_for_a_slip_whose_value_fits(
    name: str, value: Any, is_renamed: bool
) -> None:
    (fault,) = variables.unknown_names({name: value}, KNOWN, PREFIXES)
    assert fault.hint.startswith("rename" if is_renamed else "remove")


SPEC: dict[str, dict[str, Any]] = {
    "redis_port": {"type": "int", "description": ["where it", "listens"]},
    "redis_users": {
        "type": "list",
        "elements": "dict",
        "options": {"name": {"required": True}, "tags": {"type": "list"}},
    },
    "redis_level": {"choices": ["a", "b"]},
    "redis_max_memory": {"type": "str"},
    "redis_password": {"no_log": True, "choices": ["x"]},
}


@pytest.mark.parametrize(
    ("name", "value", "message"),
    [
        ("redis_port", "x", "`redis_port` is `x` and must be a whole number: where it listens"),
        ("redis_users", {}, "`redis_users` is `{}` and must be a list"),
        ("redis_users", [{"tags": []}], "`redis_users[0]` has no `name`: a text"),
        (
            "redis_users",
            [{"name": "a", "tag": []}],
            "key `tag` of `redis_users[0] (a)` is not known: did you mean `tags`",
        ),
        ("redis_level", "c", "`redis_level` is `c` and must be `a` or `b`"),
        ("redis_password", "y", "`redis_password` has a value that is not shown and must be `x`"),
    ],
)
def test_role_variables_are_read_by_their_argument_specs(name: str, value: Any, message: str) -> None:
    options = {key: Option.from_argument_spec(spec) for key, spec in SPEC.items()}
    (fault,) = take_wrong({name: value}, options)
    assert fault.message == message


def test_a_role_takes_a_number_for_a_size() -> None:
    options = {key: Option.from_argument_spec(spec) for key, spec in SPEC.items()}
    good = {"redis_max_memory": 1000, "redis_users": [], "redis_level": "a"}
    assert take_wrong(good, options) == []


@pytest.mark.parametrize(
    ("name", "right", "wrong"),
    [
        ("monitoring_port", "9091", 70000),
        ("redis_start_timeout", 5, 0),
        ("backup_weeks", 0, -1),
        ("rabbitmq_settings", {}, None),
        ("rabbitmq_log_level", "debug", ""),
        ("celery_beat_schedule_dir", "/srv/beat", ""),
        ("monitoring_files", "files", None),
        ("redis_data_dir", "", "data"),
        ("redis_max_memory", "2GB", "2 GiB"),
        ("redis_max_memory", 0, None),
        ("flower_broker_api_password", "1234", 1234),
        ("backup_command", "cd /\nls", "a\0b"),
        ("celery_app_release_commands", ["sh -c 'a\nb'", ["sh", "-c", "a\nb"]], ["sh -c 'a"]),
        ("celery_app_index", "https://a", "https://a\nb"),
        ("redis_certificate", {}, {"certificate": "a\nb"}),
        ("redis_settings", {"save": ["1 2", "3 4"], "hz": 20, "appendonly": True}, {"save": {"1": 2}}),
        ("redis_settings", {"client-output-buffer-limit pubsub": "0 0 0"}, {"hz": "20\nport 1"}),
        ("rabbitmq_settings", {"auth_mechanisms.1": "PLAIN"}, {"auth_mechanisms": ["PLAIN"]}),
        ("rabbitmq_settings", {"heartbeat": 30}, {"heartbeat = 30": None}),
        ("rabbitmq_exchanges", [{"vhost": "/", "name": "a", "more": 1}], [{"name": "a"}]),
    ],
)
def test_a_roles_variable_has_the_bounds_and_forms_of_its_reader(name: str, right: Any, wrong: Any) -> None:
    assert take_wrong({name: right}, OF_ROLES) == []
    assert name in take_wrong(values := {name: wrong}, OF_ROLES)[0].message and values == {}


def test_every_example_of_the_spec_is_a_good_value() -> None:
    for name, option in STACK.items():
        if option.example:
            value, faults = read(name, yaml.safe_load(option.example), option)
            assert faults == [] and value is not None, name


def test_a_decision_that_group_vars_overrule_is_named(tmp_path, monkeypatch) -> None:
    in_file: dict[str, dict[str, object]] = {
        "all": {"stack_amqp_port": 5673, "ansible_user": "deploy"},
        "mine": {"stack_vhost": "mine"},
    }
    given = {"stack_amqp_port": 5672, "stack_vhost": "mine", "ansible_user": "deploy"}
    monkeypatch.chdir(tmp_path)
    (fault,) = variables.check_shadowed(in_file, given, "inventory/mine.yml")
    assert fault.message == (
        "`stack_amqp_port` in the `vars` of `all` in inventory/mine.yml has no effect: group_vars/all wins"
    )
    assert fault.hint == "$EDITOR inventory/group_vars/all.yml"


def test_a_decision_that_a_nearer_group_takes_is_no_fault() -> None:
    in_file: dict[str, dict[str, object]] = {
        "all": {"stack_amqp_port": 5673},
        "mine": {"stack_amqp_port": 5674},
    }
    assert variables.check_shadowed(in_file, {"stack_amqp_port": 5674}, "inventory/mine.yml") == []


def test_an_expression_that_a_refused_value_breaks_is_no_fault_of_its_own() -> None:
    refused, broken = (
        Fault("`stack_amqp_port` is `x`", ""),
        Fault("unresolved", subject="stack_app_broker_url"),
    )
    assert variables.model_faults({"stack_amqp_port": [refused]}, [broken]) == [refused]
    assert variables.model_faults({}, [broken]) == [broken]
