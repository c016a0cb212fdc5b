"""The environment variables of an application, from the role's and its own."""

from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.loader_variables import (
    celery_app_variables,
)


def test_its_own_win_and_only_optional_ones_are_left_out_when_empty():
    variables = celery_app_variables(
        {"HOME": ""}, "/app", [{"A": "", "B": "1"}], {"HOME": "/data", "C": "", "D": "d"}
    )
    del variables["PYTHONPATH"]
    assert variables == {"A": "", "B": "1", "HOME": "", "D": "d"}


def test_its_own_paths_come_after_the_library_and_before_the_release_each_once():
    variables = celery_app_variables({"PYTHONPATH": "/own::/app/current/src"}, "/app", [], {})
    assert variables == {"PYTHONPATH": "/app/lib:/own:/app/current/src:/app/current"}
