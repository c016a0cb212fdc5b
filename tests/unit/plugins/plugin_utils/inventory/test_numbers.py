"""An application keeps its Redis database and its Flower's port, whatever happens to the list."""

import json

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import installed
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.projects import Project
from ansible_collections.rabbitry.stack.plugins.plugin_utils import passwords
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import numbers
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.broker import check_broker
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import application_facts

STACK = {
    "stack_backend_url": "",
    "stack_broker": "rabbitmq",
    "stack_broker_database": "own",
    "stack_flower_port": 5555,
    "stack_app_source": "",
    "stack_app_module": "sample",
}


def up(state, *entries, **variables):
    listed = [{"name": entry} if isinstance(entry, str) else entry for entry in entries]
    given = numbers.of_state({**STACK, "stack_apps": listed, **variables}, state)
    numbers.save(state, given.records)
    return given


def databases(state, *entries, **variables):
    return {entry["name"]: entry["db"] for entry in up(state, *entries, **variables).entries}


def test_order_port_and_database_stay_through_reordering_inserting_removing_and_returning(tmp_path):
    first = up(tmp_path, "shop", "blog").entries
    assert [(entry["db"], entry["flower_port"]) for entry in first] == [(1, 5555), (2, 5556)]
    news = {"name": "news", "db": 3, "flower_port": 5557}
    assert up(tmp_path, "news", "blog", "shop").entries == [*first, news]
    assert databases(tmp_path, "wiki", "blog") == {"blog": 2, "wiki": 4}
    assert up(tmp_path, "blog", "shop").entries == first


def test_a_db_of_the_users_wins_stays_without_its_line_and_leaves_the_former_one_reserved(tmp_path):
    up(tmp_path, "shop", "blog")
    assert up(tmp_path, {"name": "shop", "db": 3}, "blog").entries[0]["flower_port"] == 5555
    assert databases(tmp_path, "news", "shop", "blog") == {"shop": 3, "blog": 2, "news": 4}


def test_a_renamed_entry_with_its_db_keeps_its_port_and_stays_the_first(tmp_path):
    up(tmp_path, "shop", "blog")
    given = up(tmp_path, "blog", {"name": "store", "db": 1})
    assert given.entries[0] == {"name": "store", "db": 1, "flower_port": 5555} and not given.lacks_first


def test_the_hosts_numbers_count_before_those_of_a_description_of_the_changed_inventory(tmp_path):
    apps = [{"name": "blog", "db": 0, "account": {"secret": "user/blog"}}]
    (tmp_path / "stack.json").write_text(json.dumps({"apps": apps}))
    (tmp_path / "in-use.json").write_text('{"user/blog": "x"}')
    assert numbers.read(tmp_path)["blog"].db == 0
    for name, db in (("shop", 0), ("blog", 1)):
        (tmp_path / f"celery-{name}.env").write_text(f'CELERY_RESULT_BACKEND="redis://:p%2F9@h:1/{db}"\n')
    for name, found in installed.applications(tmp_path).items():
        application_facts.remember(str(tmp_path), name, db=found["db"], with_keys=[0, 1, 2])
    assert databases(tmp_path, "news", "blog") == {"blog": 1, "news": 3}
    assert numbers.knows_applications(tmp_path, ["other"]) is False


def test_a_clone_gets_the_numbers_with_the_passwords_of_any_host(tmp_path):
    up(tmp_path / "anna", "shop", "blog")
    kept = {"schema": 1, **passwords.for_host(tmp_path / "anna", ["workers"])}
    assert passwords.lacks_numbers(tmp_path / "ben", ["blog"])
    passwords.take_over(tmp_path / "ben", [json.dumps(kept).encode()])
    assert databases(tmp_path / "ben", "news", "blog") == {"blog": 2, "news": 3}


def test_a_projects_database_is_not_given_away(tmp_path):
    Project("mine", "", "", 1).save(tmp_path)
    assert databases(tmp_path, "shop", "blog") == {"shop": 2, "blog": 3}


def test_an_application_that_was_set_up_and_that_no_host_knows_keeps_the_number_of_earlier_releases():
    stack = {**STACK, "stack_apps": [{"name": "shop"}, {"name": "blog"}]}
    given = numbers.give(stack, {}, passwords=["user/shop", "user/blog"])
    assert [entry["db"] for entry in given.entries] == [0, 1]


@pytest.mark.parametrize(
    ("module", "expected"), [("shop", {"shop": 0, "blog": 1}), ("old", {"blog": 1, "shop": 2})]
)
def test_the_single_application_becomes_the_entry_with_its_module(tmp_path, module, expected):
    application_facts.remember(str(tmp_path), "app", db=0, module=module)
    assert databases(tmp_path, "blog", "shop") == expected
    assert up(tmp_path, stack_app_source="/blog", stack_app_module="blog").only_db == (
        0 if module == "old" else 1
    )


def test_a_stack_with_one_application_records_nothing_and_the_sample_reserves_nothing(tmp_path):
    application_facts.remember(str(tmp_path), "app", db=0, module="sample", with_keys=[0])
    assert up(tmp_path, stack_backend_url="redis://h/3").only_db == 3 and not (tmp_path / "secrets").exists()
    assert up(tmp_path, "shop").entries == [{"name": "shop", "db": 1, "flower_port": 5555}]


def test_the_databases_move_with_the_url_of_a_managed_redis(tmp_path):
    assert databases(tmp_path, "shop", "blog", stack_backend_url="redis://h/3") == {"shop": 3, "blog": 4}
    assert databases(tmp_path, "blog", stack_backend_url="redis://other/0") == {"blog": 1}


def test_with_redis_as_the_broker_no_tasks_land_among_the_own_keys_of_another(tmp_path):
    redis = {"stack_broker": "redis"}
    cached = {"name": "d", "environment": {"CACHE": "<stack_app_redis_url>"}}
    up(tmp_path, "a", "b", cached, **redis)
    # The tasks of database 4 would be in 11, where `d` has its cache.
    given = databases(tmp_path, "a", "b", cached, "e", "f", "g", "h", "i", **redis)
    assert [given[name] for name in "efghi"] == [5, 6, 7, 0, numbers.NONE_LEFT]


def test_what_names_no_virtual_host_does_not_pass_to_the_next_application(tmp_path):
    assert not up(tmp_path, "shop", "blog").lacks_first
    stack = {"stack_vhosts": [], "lacks_first": up(tmp_path, "blog").lacks_first}
    apps = [
        {"label": "blog", "vhost": "blog", "user": "blog", "queues": None, "exchange": "", "queue_type": ""}
    ]
    rights = [{"read": ".*"}]
    [fault] = check_broker({**stack, "stack_users": [{"name": "ann", "permissions": rights}]}, apps)
    assert "from the removed application `shop` to `blog`" in fault.message
    rights[0]["vhost"] = "blog"
    assert not [*check_broker({**stack, "stack_users": [{"name": "ann", "permissions": rights}]}, apps)]


def test_a_damaged_record_is_not_replaced_by_a_guess(tmp_path):
    up(tmp_path, "shop")
    (tmp_path / "secrets/numbers/shop.json").write_text("{")
    with pytest.raises(ValueError, match=r"shop\.json` cannot be used"):
        up(tmp_path, "shop")


@pytest.mark.parametrize(
    ("entries", "variables", "is_refused"),
    [
        ([{"name": "shop"}, {"name": "blog"}], {}, True),
        ([{"name": "shop", "db": 0}, {"name": "blog"}], {}, False),
        ([{"name": "shop", "db": 2}, {"name": "blog"}], {}, False),
        ([{"name": "shop"}], {}, False),
        ([{"name": "shop"}, {"name": "blog"}], {"stack_default_logins": True}, False),
        ([{"name": "shop"}, {"name": "blog"}], {"stack_backend_url": "redis://h"}, False),
    ],
)
def test_only_the_user_leaves_an_application_in_database_0_beside_others(entries, variables, is_refused):
    stack = {**STACK, "stack_default_logins": False, "stack_apps": entries, **variables}
    given = numbers.give(stack, {"shop": numbers.Record(0), "blog": numbers.Record(1)})
    faults = numbers.judge_open(given, stack, 1)
    assert ["free database 2" in fault.hint for fault in faults] == ([True] if is_refused else [])
    assert not numbers.judge_open(given, stack, 3)
