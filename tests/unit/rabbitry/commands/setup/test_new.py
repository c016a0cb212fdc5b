"""A new environment's files: whole, accepted by preflight, and never in the place of others."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

from rabbitry.commands.setup.new import new
from rabbitry.errors import StackError
from rabbitry.stack.environment import find
from tests.unit.shared.projects.layouts import DJANGO, FLASK, SETTINGS_BY_PLACE, laid
from tests.unit.shared.stack.healthy_model import faults_of

WRITTEN = ("inventory/shop.yml", "inventory/group_vars/shop.yml")
# Written out: a name that is forgotten there must be missed here.
TAKEN = (
    *("local", "example", "all", "ungrouped", "localhost", "group_vars", "host_vars"),
    *("brokers", "backends", "workers", "scheduler", "dashboard", "admin", "guest", "monitor"),
    *("true", "false", "yes", "no", "on", "off", "null"),
)


def read(path: Path) -> Any:
    return yaml.safe_load(path.read_text(encoding="utf-8"))


def refused(root: Path, *words: str) -> list[tuple[str, str]]:
    """Message and hint of each fault; nothing may have been written."""
    before = sorted(root.rglob("*"))
    with pytest.raises(StackError) as caught:
        new(" ".join(words), root=root)
    assert sorted(root.rglob("*")) == before
    return [(fault.message, fault.hint) for fault in caught.value.faults]


def test_it_writes_an_environment_and_says_what_comes_next(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    new("app shop", root=tmp_path)
    assert [line.split(None, 1) for line in capsys.readouterr().out.splitlines()] == [
        ["wrote", WRITTEN[0]],
        ["wrote", WRITTEN[1]],
        ["edit", f"{WRITTEN[1]}: name your application there, or the sample runs"],
        ["next", "./inv up --env shop"],
    ]
    assert find("shop", root=tmp_path).inventory == tmp_path / WRITTEN[0]
    assert [path for path in WRITTEN if "NAME" in (tmp_path / path).read_text()] == []


@pytest.mark.parametrize("name", ["shop", "a", "shop_2", "x" * 64])
def test_preflight_accepts_what_is_written(tmp_path: Path, name: str) -> None:
    new(f"app {name}", root=tmp_path)
    values = read(tmp_path / f"inventory/group_vars/{name}.yml")
    children = read(tmp_path / f"inventory/{name}.yml")["all"]["children"][name]["children"]
    groups = {group: ["web1" for _ in content["hosts"]] for group, content in children.items()}
    assert (values["stack_vhost"], values["stack_user"]) == (name, name)
    assert faults_of({**values, "stack_env": name}, groups) == []


def test_the_decisions_that_are_commented_out_are_accepted_too(tmp_path: Path) -> None:
    new("app shop", root=tmp_path)
    path = tmp_path / WRITTEN[1]
    path.write_text(path.read_text().replace("# stack_", "stack_").replace("\n#   ", "\n  "))
    values = read(path)
    assert len(values) == 29
    # Some follow from others.
    assert faults_of({name: value for name, value in values.items() if "{{" not in str(value)}) == []


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        ("My-Shop", "my_shop"),
        ("2fast", "fast"),
        ("a.b", "a_b"),
        ("../local", "local_app"),
        ("ü", "shop"),
        ("x" * 65, "x" * 60),
    ],
)
def test_a_name_of_another_form_is_refused(tmp_path: Path, name: str, meant: str) -> None:
    form = "lower-case letters, digits or `_`, a letter first, at most 64"
    assert refused(tmp_path, "app", name) == [(f"the name `{name}` must be {form}", f"./inv new app {meant}")]


@pytest.mark.parametrize("name", TAKEN)
def test_a_name_that_means_something_already_is_refused(tmp_path: Path, name: str) -> None:
    ((message, hint),) = refused(tmp_path, "app", name)
    assert message.startswith(f"the name `{name}` is taken: it is ")
    assert hint == f"./inv new app {name}_app"


def test_what_is_not_an_app_is_refused_with_what_there_is(tmp_path: Path) -> None:
    assert refused(tmp_path, "stack", "shop") == [
        ("`stack` is no kind of file that `new` writes; known: `app`", "./inv new app shop")
    ]


@pytest.mark.parametrize("words", [(), ("app",), ("app", "my", "shop")])
def test_it_takes_two_words(tmp_path: Path, words: tuple[str, ...]) -> None:
    assert refused(tmp_path, *words) == [
        ("`new` needs a kind of file and a name; known: `app`", "./inv new app shop")
    ]


def test_nothing_is_overwritten_and_all_that_is_there_is_named(tmp_path: Path) -> None:
    (tmp_path / "inventory/group_vars").mkdir(parents=True)
    for path in ("inventory/shop.ini", "inventory/group_vars/shop.yml"):
        (tmp_path / path).write_text("mine\n")
    (tmp_path / "inventory/shop.yml").symlink_to("nowhere")
    (tmp_path / "inventory/group_vars/shop").mkdir()
    found = refused(tmp_path, "app", "shop")
    assert found == [
        (f"`{path}` exists already and is not overwritten", f"{command} {path}")
        for path, command in (
            ("inventory/shop.yml", "$EDITOR"),
            ("inventory/shop.ini", "$EDITOR"),
            ("inventory/group_vars/shop.yml", "$EDITOR"),
            ("inventory/group_vars/shop", "ls"),
        )
    ]
    assert (tmp_path / "inventory/shop.ini").read_text() == "mine\n"


def test_a_file_that_came_after_the_look_is_kept(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "inventory").mkdir()
    (tmp_path / WRITTEN[0]).write_text("mine\n")
    monkeypatch.setattr("rabbitry.commands.setup.new._namesakes", lambda target: [])
    ((message, _),) = refused(tmp_path, "app", "shop")
    assert message == f"`{tmp_path / WRITTEN[0]}` cannot be written: File exists"
    assert (tmp_path / WRITTEN[0]).read_text() == "mine\n"


def test_all_faults_come_at_once(tmp_path: Path) -> None:
    assert [hint for _, hint in refused(tmp_path, "stack", "Shop")] == ["./inv new app shop"] * 2


def test_what_cannot_be_written_leaves_nothing_half_done(tmp_path: Path) -> None:
    (tmp_path / "inventory").mkdir()
    # Not a folder: the second file cannot be written, also not by root.
    (tmp_path / "inventory/group_vars").write_text("")
    ((message, hint),) = refused(tmp_path, "app", "shop")
    path = tmp_path / "inventory/group_vars"
    assert message == f"`{path}` cannot be written: File exists"
    assert hint == f"ls -ld {path.parent}"


def decided(root: Path, given: dict[str, str], capsys: pytest.CaptureFixture[str]) -> tuple[Any, list[str]]:
    """What the inventory of a project decides beside its accounts, and what the command says of it."""
    laid(root / "project", given)
    new("app shop", str(root / "project"), root)
    values = read(root / WRITTEN[1])
    assert faults_of({**values, "stack_env": "shop", "stack_app_database_url": ""}) == []
    assert (values.pop("stack_vhost"), values.pop("stack_user")) == ("shop", "shop")
    assert values.pop("stack_acknowledge") == "early"
    assert values.pop("stack_app_source") == str(root / "project")
    assert values.pop("stack_app_results", None) == ("settings" if "stack_app_module" in values else None)
    said = capsys.readouterr().out.splitlines()
    said = [line for line in said if not line.startswith("differs")]
    assert said[-1] == "next     ./inv up --env shop"
    return values, [line for line in said[2:-1] if not line.startswith("note")]


def test_a_source_decides_what_its_files_tell(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    values, said = decided(tmp_path, SETTINGS_BY_PLACE, capsys)
    requirements = f"{tmp_path}/project/requirements/production.txt"
    assert values == {
        "stack_app_module": "config.celery_app",
        "stack_app_django_settings": "config.settings.production",
        "stack_app_requirements": requirements,
        "stack_app_packages": ["build-essential", "libpq-dev", "libpq5", "python3-dev"],
        "stack_app_database_url": "postgresql://",
        "stack_app_environment": {
            "DATABASE_URL": "{{ stack_app_database_url }}",
            "DJANGO_SECRET_KEY": "{{ stack_app_secret_key }}",
            "REDIS_URL": "{{ stack_app_redis_url }}",
        },
    }
    assert said == [
        "found    the Celery application `config.celery_app`, Django's migrations, PostgreSQL; could only "
        "read the files, since no virtual environment was found",
        f"edit     {WRITTEN[1]}: your database's address in stack_app_database_url (docs/database.md)",
        f"edit     {WRITTEN[1]}: values for DJANGO_ADMIN_URL, STRICT",
    ]
    text = (tmp_path / WRITTEN[1]).read_text()
    assert '  # DJANGO_ADMIN_URL: ""  # needed, config/settings/production.py:5\n' in text
    assert "\n# stack_queues: " in text


@pytest.mark.parametrize(
    ("place", "written"),
    [("work/infra/shop", "../shop"), ("work/shop", "../../shop"), ("work", "../.."), ("elsewhere/shop", "")],
)
def test_a_teams_folder_finds_a_project_beside_it_on_every_machine(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, place: str, written: str
) -> None:
    monkeypatch.setattr("rabbitry.commands.setup.new.IS_INSTALLED", True)
    team = tmp_path / "work/infra"
    laid(tmp_path / place, SETTINGS_BY_PLACE)
    new("app shop", str(tmp_path / place), team)
    values = read(team / WRITTEN[1])
    folder = f"{{{{ inventory_dir }}}}/{written}" if written else str(tmp_path / place)
    assert values["stack_app_source"] == folder
    assert values["stack_app_requirements"] == f"{folder}/requirements/production.txt"


def test_flask_gets_a_secret(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    values, said = decided(tmp_path, FLASK, capsys)
    environment = values.pop("stack_app_environment")
    assert values == {"stack_app_module": "make_celery:celery_app"}
    assert list(environment) == ["NOTES_KEY"] and "/secrets/secret_key" in environment["NOTES_KEY"]
    assert said[-1] == f"edit     {WRITTEN[1]}: values for MAIL_SERVER"


def test_values_that_only_the_user_knows_are_comments(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    values, _ = decided(tmp_path, DJANGO, capsys)
    assert values == {"stack_app_module": "mill", "stack_app_django_settings": "mill.settings"}
    text = (tmp_path / WRITTEN[1]).read_text()
    assert '\n# stack_app_environment:\n#   SIEVE: ""  # needed, flour/tasks.py:2\n' in text


def test_other_applications_are_named_beside_the_best(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    made = 'from celery import Celery\napp = Celery("more")\n'
    values, _ = decided(tmp_path, {**DJANGO, "more.py": made}, capsys)
    assert values["stack_app_module"] == "mill"
    assert "\n# There is also `more`.\nstack_app_module: mill  # from" in (tmp_path / WRITTEN[1]).read_text()


def test_a_source_without_an_application_says_what_one_looks_like(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    values, said = decided(tmp_path, {"shop.py": "from celery import shared_task\n"}, capsys)
    assert values == {}
    line = 'no Celery application was found, a line such as `app = Celery("shop")`; name its module'
    assert said == [f"edit     {WRITTEN[1]}: {line}"]


def test_a_source_from_elsewhere_is_named_and_the_rest_left_as_it_is(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    new("app plain", root=tmp_path)
    new("app shop", "git+https://me:secret@example.org/shop.git@main", tmp_path)
    path = tmp_path / WRITTEN[1]
    assert read(path)["stack_app_source"] == "git+https://me:secret@example.org/shop.git@main"
    assert path.stat().st_mode & 0o777 == 0o600
    assert (tmp_path / WRITTEN[0]).stat().st_mode & 0o777 != 0o600
    assert "secret" not in capsys.readouterr().out


def test_a_source_that_is_not_there_is_refused_with_the_other_faults(tmp_path: Path) -> None:
    with pytest.raises(StackError) as caught:
        new("app Shop", f"{tmp_path}/none", tmp_path)
    assert [fault.hint for fault in caught.value.faults] == ["./inv new app shop", f"ls {tmp_path}"]
    assert not any(tmp_path.iterdir())
