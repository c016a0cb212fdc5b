"""How `stack_default_logins` is written, and when a refused login is named."""

from __future__ import annotations

import errno
import json
import os
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml

from rabbitry.doctor.entries import entries
from rabbitry.errors import StackError
from rabbitry.projects import default_logins
from rabbitry.stack import user_files
from rabbitry.stack.environment import Environment
from tests.unit.shared.stack.stack_document import stack

ENTRY = entries()["celery/default_login"]


@pytest.mark.parametrize("symptom", [*ENTRY.symptoms, *ENTRY.weak])
def test_each_symptom_of_the_known_problem_is_named_while_the_logins_are_off(symptom: str) -> None:
    assert default_logins.refusal(stack(), symptom, "dev").hint.startswith("./inv dev --default-logins")
    assert default_logins.refusal(replace(stack(), default_logins=True), symptom, "dev") is None


@pytest.mark.parametrize(
    ("users", "is_named"),
    [
        ("guest", True),
        ("app guest guest", True),
        ("app guest", False),
        ("app guest app guest", False),
        ("ann", False),
    ],
)
def test_a_refused_guest_is_named_unless_it_is_the_check_of_smoke(users, is_named):
    log = [f"PLAIN login refused: user '{user}' - invalid credentials" for user in users.split()]
    assert bool(default_logins.refused_guest(stack(), log)) == is_named
    assert default_logins.refused_guest(replace(stack(), default_logins=True), log) == []


def test_a_wrong_password_is_no_default_login() -> None:
    assert default_logins.refusal(stack(), "WRONGPASS invalid username-password pair", "up") is None


def test_the_variable_replaces_its_line_and_a_refused_run_takes_it_back(tmp_path: Path) -> None:
    environment, path = (
        Environment("local", tmp_path / "local.yml", tmp_path),
        tmp_path / "group_vars/local.yml",
    )
    path.parent.mkdir()
    path.write_text("stack_default_logins: false\nstack_watch: true")
    with pytest.raises(StackError), default_logins.write_variable(environment, True):
        raise StackError("refused", "")
    assert path.read_text() == "stack_default_logins: false\nstack_watch: true"
    with default_logins.write_variable(environment, True):
        pass
    assert path.read_text() == "stack_default_logins: true\nstack_watch: true"


@pytest.mark.parametrize(
    "text", ['{"a": 1}', "# {\n{}", "---\na: 1\n...\n", "  a: 1", '{"stack_default_logins": false, "a": 1}']
)
def test_the_variable_is_set_in_any_form_of_yaml(text: str) -> None:
    after = default_logins._with_line(text, "stack_default_logins: true")
    assert yaml.safe_load(after) == yaml.safe_load(text) | {"stack_default_logins": True}


@pytest.mark.parametrize(
    ("number", "exists", "hint"),
    [
        (errno.EACCES, True, "sudo chown $(id -un) {path} && chmod u+w {path}"),
        (errno.EACCES, False, "sudo chown $(id -un) {path.parent} && chmod u+w {path.parent}"),
        (errno.EIO, True, "$EDITOR {path}   # stack_default_logins: true"),
    ],
)
def test_a_file_that_the_user_may_not_write_gets_a_hint_that_allows_it(
    tmp_path, monkeypatch, number, exists, hint
):
    path = tmp_path / "group_vars/local.yml"
    path.parent.mkdir()
    if exists:
        path.write_text("a: 1\n")
    monkeypatch.setattr(user_files, "write", Mock(side_effect=OSError(number, os.strerror(number))))
    environment = Environment("local", tmp_path / "local.yml", tmp_path)
    with pytest.raises(StackError) as refused, default_logins.write_variable(environment, True):
        pass
    assert refused.value.hint == hint.format(path=path)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("local", "stack_watch: true\n"),
        ("local.yaml", "stack_watch: true\n"),
        ("local.json", '{"stack_watch": true}'),
        ("local/more/z.yaml", "stack_watch: true\nstack_default_logins: false\n"),
    ],
)
def test_the_variable_goes_into_the_file_that_ansible_reads(tmp_path: Path, name, text) -> None:
    path = tmp_path / "group_vars" / name
    path.parent.mkdir(parents=True)
    path.write_text(text)
    with default_logins.write_variable(Environment("local", tmp_path / "local.yml", tmp_path), True):
        assert [one for one in tmp_path.rglob("*") if one.is_file()] == [path]
    load = json.loads if path.suffix == ".json" else yaml.safe_load
    assert load(path.read_text()) == {"stack_watch": True, "stack_default_logins": True}
