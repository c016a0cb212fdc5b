"""Each value arrives in the shell as it is."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys

import pytest

from rabbitry import terminal_text
from rabbitry.client import formats

VALUES = {
    "URL": "amqp://shop:p%40ss@a:5672/shop;amqp://shop:p%40ss@b:5672/shop?x=1&y=2",
    "EMPTY": "",
    "QUOTES": "it's \"so\" \\ \\\\' $HOME `id` $(id) (id) !! * #",
    "LINES": "one\ntwo\r\n\tthree\n",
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
