"""Environment variables of applications: each arrives as its inventory has it, or is refused by its name."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import variable_files
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.environment import (
    check_environment,
    environment_file,
    environment_texts,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema import written


@pytest.fixture(autouse=True)
def forget_the_files() -> Iterator[None]:
    yield
    written.look_in(tuple)


def read(path: Path, text: str) -> Any:
    """What Ansible makes of a file of variables."""
    path.write_bytes(text.encode())
    given = {"ansible_inventory_sources": [str(path)]}
    written.look_in(lambda: variable_files.texts(given, str))
    return DataLoader().load_from_file(str(path), unsafe=False)


@pytest.mark.parametrize(
    ("line", "text"),
    [
        ("NAME:", ""), ("NAME: ~", ""), ('NAME: ""', ""), ("NAME: # later", ""),
        ("NAME: 0042", "0042"), ("NAME: 1.10", "1.10"), ("NAME: 12:30", "12:30"), ("NAME: 0x1F", "0x1F"),
        ("NAME: 1_000", "1_000"), ("NAME: +4930123", "+4930123"), ("NAME: 1e3", "1e3"), ("NAME: .5", ".5"),
        ("NAME: 8080  # the proxy's", "8080"), ("NAME:   5432", "5432"), ("NAME:\n  0042", "0042"),
        ("NAME: 2024-01-02", "2024-01-02"), ("NAME: 2024-01-02 10:00:00", "2024-01-02 10:00:00"),
        ("NAME: 2024-01-02 10:00:00 +1", "2024-01-02 10:00:00 +1"),
        ("NAME: false", "false"), ("NAME: True", "True"), ("NAME: no", "no"), ('"NAME" : off # x', "off"),
        ("NAME: &port 0042", "0042"), ("{OTHER: 1, NAME: 0042}", "0042"), ("{NAME: yes, OTHER: 1}", "yes"),
        ('NAME: "0042"', "0042"), ("NAME: 1.2.3", "1.2.3"), ("NAME: |-\n  two\n  lines", "two\nlines"),
        ("ä: ö\nNAME: 007", "007"), ("\ufeffNAME: 007", "007"), ("A: 1\r\nNAME: 007\r\n", "007"),
    ],
)  # fmt: skip
def test_a_variable_is_the_text_that_was_written(tmp_path: Path, line: str, text: str) -> None:
    assert environment_texts(read(tmp_path / "local.yml", line))["NAME"] == text


def test_a_variable_that_repeats_another_has_its_spelling(tmp_path: Path) -> None:
    read(tmp_path / "local.yml", 'A: "{{ shop.pin }}"\nshop: {pin: "{{pin}}"}\npin: 0042\nother: 34')
    assert environment_texts({"A": 34}) == {"A": "0042"}


def test_two_spellings_of_one_value_are_refused(tmp_path: Path) -> None:
    given = read(tmp_path / "local.yml", "shop: {PIN: 0042, N: 1}\nblog: {PIN: 34, N: 01.0}")
    (fault,) = check_environment(given["shop"], "stack_app_environment")
    assert fault.hint == 'write each `PIN: "…"`, in quotes' and "34" not in fault.message
    with pytest.raises(ValueError, match="`PIN` is written in several ways"):
        environment_file(given["shop"])


def test_what_was_written_nowhere_is_as_python_writes_it(tmp_path: Path) -> None:
    given = read(tmp_path / "local.yml", "PORT: 0042")
    (tmp_path / "local.yml").unlink()
    assert environment_texts({"A": 1.5, "B": False, "C": None, **given}) == {
        "A": "1.5", "B": "False", "C": "", "PORT": "34",
    }  # fmt: skip
    assert environment_texts(None) == {}


@pytest.mark.parametrize(
    ("environment", "message", "hint"),
    [
        ({False: "x"}, "YAML reads a name in `stack_app_environment` as `False`", '`"NO": …`'),
        ({"A-B": "x"}, "`A-B` in `stack_app_environment` is not a valid name", "letters, digits and `_`"),
        ({"A": ["x"]}, "the value of `A` in `stack_app_environment` is a list", "`A: '…'`, in quotes"),
        ({"A": {"b": 1}}, "the value of `A` in `stack_app_environment` is a mapping", "in quotes"),
        ({"A": "b\0"}, "the value of `A` in `stack_app_environment` contains a NUL byte", "`\\0`"),
    ],
)
def test_what_no_environment_can_hold_is_refused(environment: Any, message: str, hint: str) -> None:
    (fault,) = check_environment(environment, "stack_app_environment")
    assert message in fault.message and hint in fault.hint


def test_any_text_is_taken() -> None:
    assert not list(check_environment({"A": "two\nlines", "B": "\x07\t\r", "C": None, "_d": "'\"$`\\é"}, "x"))
