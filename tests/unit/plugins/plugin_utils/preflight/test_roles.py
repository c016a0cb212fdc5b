"""A run leaves out the roles whose variables and files are as the last run left them."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.groups import ROLES, STACK_GROUPS
from ansible_collections.rabbitry.stack.plugins.plugin_utils import fingerprint
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import roles

WORKER = {"name": "default", "queues": ["celery"]}
VALUES = {
    "rabbitmq_port": 5672,
    "redis_port": 6379,
    "celery_app_module": "shop",
    "celery_worker_workers": [WORKER],
    "flower_port": 5555,
    "watch_port": 9672,
    "service_supervisor": "auto",
}
OPTIONS = {name.rpartition("_")[0]: [name] for name in VALUES}
PROGRAMS = {"celery_app", "celery_worker", "celery_beat", "flower"}


def digest(values=None, stack=None, **parts):
    others = {"code": 1, "system": 1, "inventory": 1, "application:app": 1}
    options = OPTIONS | {"rabbitmq": ["rabbitmq_port", "rabbitmq_users", "rabbitmq_plugins"]}
    variables = roles.digest_inputs(stack or {}, [VALUES | (values or {})], options)
    return fingerprint.compose(others | variables | parts)


@pytest.mark.parametrize(
    ("values", "stack", "is_only"),
    [
        ({"rabbitmq_users": [{"name": "a"}]}, {"stack_users": [{"name": "a"}]}, True),
        ({"rabbitmq_users": [{"name": "a"}]}, {"stack_alerts": {"ignore": ["a"]}}, False),
        ({"rabbitmq_plugins": ["rabbitmq_shovel"]}, {"stack_parameters": [{"name": "a"}]}, False),
    ],
)
def test_the_objects_of_rabbitmq_are_a_part_of_their_own(values, stack, is_only):
    now = digest(values, stack)
    assert (fingerprint.changed_parts(digest(), now) == {roles.OBJECTS}) == is_only
    assert roles.with_work(digest(), now, []) == {"rabbitmq"}


@pytest.mark.parametrize(
    ("changed", "run"),
    [
        ({"celery_worker_workers": [WORKER | {"concurrency": 3}]}, {"celery_worker"}),
        ({"flower_port": 5556, "redis_port": 6380}, {"flower", "redis"}),
        ({"rabbitmq_port": 5673}, {"rabbitmq"}),
        ({"watch_port": 9673}, set()),
        ({"celery_app_module": "blog"}, PROGRAMS),
        ({"celery_worker_workers": [WORKER | {"queues": ["mails"]}]}, PROGRAMS),
        ({"service_supervisor": "supervisord"}, set(ROLES)),
    ],
)
def test_a_changed_variable_runs_its_role_and_those_that_depend_on_it(changed, run):
    assert roles.with_work(digest(), digest(changed), []) == run


def test_a_changed_source_leaves_out_the_servers():
    assert roles.with_work(digest(), digest(**{"application:app": 2}), []) == PROGRAMS


def test_a_decision_that_no_role_gets_runs_no_role():
    assert roles.with_work(digest(), digest(variables=2), []) == set()


@pytest.mark.parametrize("part", ["code", "system", "inventory"])
def test_what_all_roles_depend_on_runs_all(part):
    assert roles.with_work(digest(), digest(**{part: 2}), []) == set(ROLES)


def test_a_host_without_a_completed_run_runs_all():
    assert roles.with_work("", digest(), []) == set(ROLES)


@pytest.mark.parametrize(
    ("owners", "run"),
    [
        (["redis"], {"redis"}),
        (["celery_beat-shop", "rabbitmq"], {"celery_beat", "rabbitmq"}),
        (["celery_app"], PROGRAMS),
        (["watch"], set()),
        (["sources", "redis"], set(ROLES)),
        ([""], set(ROLES)),
    ],
)
def test_a_change_by_hand_runs_the_role_that_owns_the_thing(owners, run):
    assert roles.with_work(digest(), digest(), owners) == run


def test_a_host_runs_only_the_roles_of_its_groups():
    assert roles.roles_of_host(ROLES, ["backends"], in_turn=False) == ["shell_path", "redis"]
    assert roles.roles_of_host(ROLES, STACK_GROUPS, in_turn=False) == list(ROLES)


def test_programs_are_replaced_in_turn_by_the_role_of_the_application():
    groups = ["workers", "brokers"]
    assert roles.roles_of_host({"celery_worker"}, groups, in_turn=True) == ["celery_app", "celery_worker"]
    assert roles.roles_of_host({"rabbitmq"}, groups, in_turn=True) == ["rabbitmq"]


MAILS = {"name": "mails", "queues": ["mails"]}


@pytest.mark.parametrize(
    ("changed", "in_turn"),
    [
        ({"celery_app_module": "blog"}, True),
        ({"celery_worker_workers": [WORKER | {"pool": "threads"}, MAILS | {"pool": "threads"}]}, True),
        ({"celery_worker_longest_task": 9}, True),
        ({"celery_worker_workers": [WORKER, MAILS | {"concurrency": 3}]}, True),
        ({"flower_port": 5556}, False),
    ],
)
def test_the_workers_of_one_host_take_turns_whenever_one_may_restart(changed, in_turn):
    options = OPTIONS | {"celery_worker": ["celery_worker_workers", "celery_worker_longest_task"]}
    two = VALUES | {"celery_worker_workers": [WORKER, MAILS], "celery_worker_app": "shop"}
    before, now = (
        fingerprint.compose(roles.digest_inputs({}, [one], options)) for one in (two, two | changed)
    )

    work = roles.with_work(before, now, [])
    assert roles.restarts_workers(work, ["celery_worker-shop"]) == in_turn
    assert not roles.restarts_workers(work, ["celery_beat-shop"]), "no worker runs yet"


@pytest.mark.parametrize(
    ("beats", "owners", "off"),
    [
        ([False], [], {"celery_beat", "flower"}),
        ([False, True], [], {"flower"}),
        ([False], ["celery_worker", "flower-shop"], {"celery_beat"}),
    ],
)
def test_beat_and_flower_have_no_step_if_they_are_off_and_gone(beats, owners, off):
    assert roles.switched_off([{"beat": beat, "flower": False} for beat in beats], owners) == off
