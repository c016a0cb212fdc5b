"""Which variables a project's code names, and which of them the stack knows."""

from __future__ import annotations

import pytest

from rabbitry.detect import environment, stack_values
from tests.unit.shared.projects.layouts import laid


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ('X = int(os.environ["X"])', {"X": (True, "")}),
        ('os.getenv("X"), os.environ.get("Y", "y")', {"X": (False, ""), "Y": (False, "y")}),
        ('os.getenv("X") or "x"', {"X": (False, "x")}),
        ('env("X"), env.bool(\n    "Y", default=False\n)', {"X": (True, ""), "Y": (False, "False")}),
        ('config("X"), get_env("Y", 1)', {"X": (True, ""), "Y": (False, "1")}),
        ("env.db()", {"DATABASE_URL": (False, "")}),
        ("dj_database_url.config(conn_max_age=600)", {"DATABASE_URL": (False, "")}),
        ('dj_database_url.config(\n    default="sqlite://"\n)', {"DATABASE_URL": (False, "sqlite://")}),
        ('env.db("X"), dj_database_url.config(env="Y")', {"X": (True, "")}),
        ('os.environ["X"] = "1"\n# os.environ["Y"]\napp.config["Z"], print("Z")', {}),
    ],
)
def test_a_name_in_the_code_is_found(tmp_path, text, found):
    files = laid(tmp_path, {"settings.py": text})
    variables = environment.variables(files, files.python(), (), None)
    assert {name: (one.is_required, one.default) for name, one in variables.items()} == found


BROKER, BACKEND = "{{ stack_app_broker_url }}", "{{ stack_app_backend_url }}"
OWN = "{{ stack_app_redis_url }}"


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("BROKER_URL", BROKER),
        ("CLOUDAMQP_URL", BROKER),
        ("SHOP_CELERY_BROKER", BROKER),
        ("SHOP_REDIS", OWN),
        ("REDIS_RESULT_BACKEND", BACKEND),
        ("RABBITMQ_HOST", "{{ stack_app_broker_url | urlsplit('hostname') }}"),
        ("REDIS_PASSWORD", "{{ stack_app_redis_url | urlsplit('password') }}"),
        ("REDIS_PREFIX", None),
        ("DATABASE_URL", None),
    ],
)
def test_the_stack_gives_what_it_knows_by_the_name(name, value):
    assert stack_values.addresses({name: ""}, {name}).get(name) == value


@pytest.mark.parametrize(
    ("name", "sample", "value"),
    [
        ("TRACING_BROKER_URL", "", None),
        ("USE_REDIS", "", None),
        ("RABBITMQ_API_URL", "http://localhost:15672", None),
        ("REDIS_URL", "", OWN),
        ("SOCKETS_QUEUE", "redis://localhost/1", OWN),
    ],
)
def test_an_address_turns_no_optional_feature_on(name, sample, value):
    assert stack_values.addresses({name: sample}, ()).get(name) == value
