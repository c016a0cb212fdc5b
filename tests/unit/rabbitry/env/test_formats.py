"""Each value arrives in the shell as it is."""

from __future__ import annotations

import itertools
import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from dotenv import dotenv_values

from rabbitry import terminal_text
from rabbitry.env import formats

VALUES = {
    "URL": "amqp://shop:p%40ss@a:5672/shop;amqp://shop:p%40ss@b:5672/shop?x=1&y=2",
    "EMPTY": "",
    "QUOTES": "it's \"so\" \\ \\\\' $HOME `id` $(id) (id) !! * #",
    "ROWS": "one\ntwo\r\n\tthree\n",
    "TERMINAL": "\x1b[31mü\x85",
}
SHOW = f"{sys.executable} -c 'import json, os; print(json.dumps(dict(os.environ)))'"


@pytest.mark.parametrize("shell", ["sh", "bash", "zsh", "fish"])
def test_a_shell_gets_the_values_and_loses_the_stale_ones(shell: str) -> None:
    if not shutil.which(shell):
        pytest.skip(f"{shell} is not installed")
    lines = (formats.fish if shell == "fish" else formats.sh)(VALUES, ["OLD"])
    script = terminal_text.printable("\n".join([*lines, SHOW]))
    variables = {"OLD": "1", "LC_ALL": "C.UTF-8"}
    done = subprocess.run([shutil.which(shell), "-c", script], env=variables, capture_output=True, check=True)
    got = json.loads(done.stdout)
    assert {name: got[name] for name in VALUES} == VALUES and "OLD" not in got


@pytest.mark.parametrize(
    ("value", "written"),
    [
        ("redis://:a%40b@127.0.0.1:6379/0", "redis://:a%40b@127.0.0.1:6379/0"),
        ("", ""),
        ('{"a": 1} # $b', "'{\"a\": 1} # $b'"),
        ("it's\n\\", '"it\'s\\n\\\\"'),
    ],
)
def test_dotenv_quotes_only_what_needs_it(value: str, written: str) -> None:
    assert formats.dotenv({"A": value}) == [f"A={written}"]


def read_by_uv(file: Path) -> dict[str, str]:
    uv = [Path(sys.executable).with_name("uv"), "run", "--no-project", "--no-config", "--offline"]
    program = [sys.executable, "-c", "import json, os; print(json.dumps(dict(os.environ)))"]
    command = [*uv, "--python", sys.executable, "--env-file", file, *program]
    return json.loads(subprocess.run(command, capture_output=True, check=True, timeout=60).stdout)


def read_by_compose(file: Path) -> dict[str, str]:
    project = file.with_name("compose.yaml")
    project.write_text(f"services: {{one: {{image: none, env_file: {file.name}}}}}", encoding="utf-8")
    command = ["docker", "compose", "-f", str(project), "config", "--format=json"]
    if subprocess.run([*command[:2], "version"], check=False).returncode:
        pytest.skip("docker compose is not installed")
    shown = subprocess.run(command, capture_output=True, check=True, timeout=60).stdout
    return json.loads(shown.replace(b"$$", b"$"))["services"]["one"]["environment"]


@pytest.mark.parametrize(
    "read", [read_by_uv, dotenv_values, pytest.param(read_by_compose, marks=pytest.mark.programs("docker"))]
)
def test_each_reader_of_a_dotenv_file_gets_the_values(tmp_path: Path, read) -> None:
    signs = ["$", "${HOME}", "$HOME", "$(id)", "'", '"', "\\", "\n", " #", "\t", "ä", "n"]
    values = ["it's$ecret", *map("".join, itertools.product(signs, repeat=3))]
    variables = {f"V{number}": value for number, value in enumerate(values)}
    file = tmp_path / "stack.env"
    file.write_text("\n".join(formats.dotenv(variables)) + "\n", encoding="utf-8")
    got = read(file)
    assert [(value, got.get(name)) for name, value in variables.items() if got.get(name) != value] == []


def test_a_value_that_no_dotenv_file_can_have_is_named() -> None:
    variables = {"A": "a\r\nb", "B": "\x1b[1m", "C": "c\n\t"}
    assert formats.beyond_dotenv(variables) == ["A", "B"]
    assert formats.dotenv(variables) == ['C="c\\n\t"']
