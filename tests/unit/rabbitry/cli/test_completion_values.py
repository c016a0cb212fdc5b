"""A Tab offers environments, services, tasks and entries, from files alone."""

import json
import subprocess
from functools import partial

import pytest

from rabbitry import tasks
from rabbitry.call import names
from rabbitry.cli import completion, completion_values
from rabbitry.stack import environment
from tests.unit.shared.stack.stack_document import document


@pytest.fixture
def offered(tmp_path, monkeypatch):
    (tmp_path / "inventory").mkdir()
    for name in ("local", "prod"):
        (tmp_path / "inventory" / f"{name}.yml").touch()
    monkeypatch.setattr(environment, "find", partial(environment.find, root=tmp_path))
    monkeypatch.setattr(environment.known_names, "__defaults__", (tmp_path,))
    prod = environment.find("prod")
    prod.prepare()
    prod.stack.write_text(json.dumps(document()))
    report = {"tasks": {"shop.add": {}}, "schedule": {"often": {}}}
    (prod.state / names.REPORTS).write_text(
        json.dumps({"app": {"report": report}, "gone": {"report": report}})
    )
    names.remember(prod, "app", "schedule", ["from the table", "two\nlines"])
    monkeypatch.delattr(subprocess, "Popen")

    def offered(line):
        words = line.split(" ")
        return completion_values.of(
            words, getattr(tasks, words[0]).traits.word, lambda: {"--countdown": "countdown", "-a": "app"}
        )

    return offered


@pytest.mark.parametrize(
    ("line", "values"),
    [
        ("status --env ", ["local", "prod"]),
        ("status --env=p", ["--env=local", "--env=prod"]),
        ("call -e prod sh", ["shop.add"]),
        ("call --env = prod --countdown 5 --json ", ["shop.add"]),
        ("schedule --env=prod --run ", ["from the table", "often"]),
        ("deploy -e prod ", ["app"]),
        ("tasks -e prod -a ", ["app"]),
        # An argument, a value that nobody knows, and a stack that is not there.
        ("call -e prod shop.add ", []),
        ("call -e prod --countdown ", []),
        ("call ", []),
        ("logs --env nowhere ", []),
        # Options and commands are Invoke's to complete.
        ("call --qu", None),
        ("up ", None),
    ],
)
def test_values(offered, line, values):
    assert offered(line) == values


def test_services_and_problems(offered):
    assert "rabbitmq-server" in offered("logs -e prod ") and "beat/double" in offered("fix ")


@pytest.mark.parametrize(
    ("word", "typed", "found"),
    [
        ("from", "from", r"from\ the\ table"),
        ('"from t', "from t", "from the table"),
        ("x", "x", r"x\$\(id\)"),
    ],
)
def test_bash_keeps_a_name_one_word_and_expands_nothing(word, typed, found):
    program = "inv() { printf '%s\\n' 'from the table' 'x$(id)'; }"
    call = 'COMP_WORDS=(inv "$1"); COMP_CWORD=1; _rabbitry inv "$2"; printf "%s\\n" "${COMPREPLY[@]}"'
    command = ["bash", "-c", f"{program}\n{completion.script('bash')}\n{call}", "bash", word, typed]
    assert (
        subprocess.run(command, capture_output=True, text=True, check=True, timeout=60).stdout == f"{found}\n"
    )
