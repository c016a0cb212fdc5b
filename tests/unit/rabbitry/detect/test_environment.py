"""Which variables a project must be given, and which of them the stack knows."""

from __future__ import annotations

from pathlib import Path, PurePosixPath

import pytest

from rabbitry.detect import environment, stack_values
from rabbitry.detect.environment import Variable
from tests.unit.shared.projects.layouts import laid

ENV = "import os, environ\nenv = environ.Env(SIZE=(int, 1), NAME=str)\n"
DECOUPLE = "from decouple import config\n"
PYDANTIC = "from pydantic_settings import BaseSettings\n"


def read(root: Path, given: dict[str, str]) -> dict[str, bool]:
    """{variable: whether it is needed} of all files."""
    files = laid(root, given)
    return {found.name: found.is_needed for found in environment.variables(files, files.python())}


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ('import os\nX = int(os.environ["X"])\n', {"X": True}),
        ('from os import environ\nX = environ["X"]\n', {"X": True}),
        ('import os\nX = os.getenv("X")\nY = os.environ.get("Y", "")\n', {"X": False, "Y": False}),
        ('import os\nX = os.environ["X"] if "X" in os.environ else ""\n', {"X": False}),
        ('import os\nif os.getenv("X"):\n    Y = os.environ["X"]\n', {"X": False}),
        ('import os\ntry:\n    X = os.environ["X"]\nexcept KeyError:\n    X = 1\n', {"X": False}),
        ('import os\nos.environ.setdefault("X", "1")\nX = os.environ["X"]\n', {"X": False}),
        ('import os\nos.environ["X"] = "1"\nX = os.environ["X"]\n', {"X": False}),
        ('import os\nclass Production:\n    X = os.environ["X"]\n', {"X": True}),
        ('import os\ndef later():\n    return os.environ["X"]\n', {"X": False}),
        ('import os\ndef now():\n    return os.environ["X"]\nnow()\n', {"X": True}),
        ('import os\nif __name__ == "__main__":\n    X = os.environ["X"]\n', {}),
        (
            f'{ENV}X = env("X")\nY = env.bool("Y", False)\nZ = env.list("Z", default=[])\n',
            {"X": True} | dict.fromkeys("YZ", False),
        ),
        (
            f'{ENV}X = env("X", int)\nNAME = env("NAME")\nSIZE = env("SIZE")\n',
            {"X": True, "NAME": True, "SIZE": False},
        ),
        (f"{ENV}DATABASES = {{1: env.db()}}\nenv.read_env('.env')\n", {"DATABASE_URL": True}),
        (f'{DECOUPLE}X = config("X", cast=int)\nY = config("Y", 1)\n', {"X": True, "Y": False}),
        (
            f"{PYDANTIC}class S(BaseSettings):\n    x: str\n    y: int = 1\n    model_config = {{}}\n",
            {"X": True, "Y": False},
        ),
        (
            f'{PYDANTIC}class S(BaseSettings):\n    class Config:\n        env_prefix = "A_"\n    x: str\n',
            {"A_X": True},
        ),
        (
            f'{PYDANTIC}class S(BaseSettings):\n    model_config = C(env_prefix="A_")\n    x: str\n',
            {"A_X": True},
        ),
        # None is used as a text, or refused.
        ('import os\nX = os.environ.get("X").split()\nY = int(os.getenv("Y"))\n', {"X": True, "Y": True}),
        ('import os\nX = os.getenv("X")\nURL = "https://" + X\n', {"X": True}),
        ('import os\nX = os.getenv("X")\nif not X:\n    raise ValueError\n', {"X": True}),
        ('import os\nX = os.getenv("X")\nY = X and X.split()\nZ = (X or "").split()\n', {"X": False}),
        ('import os\nSQLALCHEMY_DATABASE_URI = os.getenv("X")\n', {"X": True}),
        # No condition is worked out.
        ('import os\nif os.getenv("S3") == "yes":\n    X = os.environ["X"]\n', {"S3": False, "X": False}),
        ('import os\nif unknown():\n    X = os.environ["X"]\n', {"X": False}),
        (
            'import os\ndef f():\n    if not os.getenv("S"):\n        return\n    os.environ["X"]\nf()\n',
            {"S": False, "X": False},
        ),
        (
            "import os\ndef must(name):\n    if name not in os.environ:\n        raise KeyError\n"
            '    return os.environ[name]\nX = must("X")\n',
            {"X": True},
        ),
        ("import dj_database_url\nD = dj_database_url.config()\n", {"DATABASE_URL": True}),
        (
            f'{PYDANTIC}class S(BaseSettings):\n    x: str = Field(..., alias="A")\n    y: int = Field(1)\n',
            {"A": True, "Y": False},
        ),
        ('config = dict\nconfig("X")\n', {}),
    ],
)
def test_what_is_read_at_import_is_found(tmp_path: Path, text: str, found: dict[str, bool]) -> None:
    assert read(tmp_path, {"settings.py": text}) == found


def test_a_reader_of_another_module_is_known(tmp_path: Path) -> None:
    given = {"base.py": ENV, "production.py": 'from base import env\nX = env("X")\n'}
    assert read(tmp_path, given) == {"X": True}


def test_each_is_told_once_with_the_file_that_needs_it(tmp_path: Path) -> None:
    given = {"a.py": 'import os\nKEY = os.getenv("X")\n', "b.py": 'import os\nos.environ["X"]\n'}
    files = laid(tmp_path, given)
    assert environment.variables(files, files.python()) == [
        Variable("X", PurePosixPath("b.py"), True, ("KEY",))
    ]


BROKER, BACKEND = "{{ stack_app_broker_url }}", "{{ stack_app_backend_url }}"
OWN = "{{ stack_app_redis_url }}"


def given(variable: Variable) -> str | None:
    value, is_certain = stack_values.addresses([variable], {}, ()).get(variable.name, ("", False))
    return value if is_certain else None


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("BROKER_URL", BROKER),
        ("RABBITMQ_URL", BROKER),
        ("CLOUDAMQP_URL", BROKER),
        ("SHOP_CELERY_BROKER", BROKER),
        ("REDIS_URL", OWN),
        ("SHOP_REDIS", OWN),
        ("REDIS_RESULT_BACKEND", BACKEND),
        ("CELERY_BACKEND", BACKEND),
        ("RABBITMQ_HOST", "{{ stack_app_broker_url | urlsplit('hostname') }}"),
        ("REDIS_PASSWORD", "{{ stack_app_redis_url | urlsplit('password') }}"),
        ("REDIS_PREFIX", ""),
        ("DATABASE_URL", ""),
        ("DJANGO_SECRET_KEY", "{{ stack_app_secret_key }}"),
        # Somebody else's: one that is made up opens nothing.
        ("AWS_SECRET_KEY", ""),
        ("STRIPE_SECRET_KEY", ""),
    ],
)
def test_the_stack_gives_what_it_knows_by_the_name(name: str, value: str) -> None:
    variable = Variable(name, PurePosixPath("s.py"), True)
    assert (stack_values.secret_key(variable, django=True) or given(variable) or "") == value


def test_what_becomes_the_secret_key_is_generated_whatever_it_is_called() -> None:
    variable = Variable("NOTES_KEY", PurePosixPath("s.py"), True, ("SECRET_KEY",))
    assert stack_values.secret_key(variable, django=True) == "{{ stack_app_secret_key }}"
    assert "lookup('ansible.builtin.password', " in stack_values.secret_key(variable, django=False)


@pytest.mark.parametrize(
    ("name", "default", "value"),
    [
        ("TRACING_BROKER_URL", "", None),
        ("USE_REDIS", "", None),
        ("RABBITMQ_API_URL", "http://localhost:15672", None),
        ("REDIS_URL", "", OWN),
        ("SOCKETS_QUEUE", "redis://localhost/1", OWN),
    ],
)
def test_an_address_turns_no_optional_feature_on(name: str, default: str, value: str | None) -> None:
    assert given(Variable(name, PurePosixPath("s.py"), False, (name,), default)) == value
