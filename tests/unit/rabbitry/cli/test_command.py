"""The command line: a bare word names a service, errors become exit codes."""

from __future__ import annotations

import re
import signal
import subprocess
import sys
from collections.abc import Callable
from inspect import signature
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.hints import WITHOUT_STACK
from invoke.collection import Collection
from invoke.config import Config
from invoke.context import Context

import tasks as developers
from rabbitry import tasks
from rabbitry.cli import command, wrong_turns
from rabbitry.cli.command import OPTION, Command, with_option_names
from rabbitry.errors import Fault, NoStack, StackError
from rabbitry.stack.environment import Environment
from tests.support.repository import ROOT
from tests.unit.shared.stack.invocations import invocation


@pytest.mark.parametrize(
    ("words", "meant"),
    [
        (["logs", "redis-server", "-f"], ["logs", "--service=redis-server", "-f"]),
        (["logs", "--lines", "5", "redis"], ["logs", "--lines", "5", "--service=redis"]),
        (["logs", "-f", "redis"], ["logs", "-f", "--service=redis"]),
        (["restart", "--env=staging", "beat"], ["restart", "--env=staging", "--service=beat"]),
        (["secrets", "app", "-e", "staging"], ["secrets", "--name=app", "-e", "staging"]),
        (["new", "app", "shop"], ["new", "--what=app shop"]),
        (["new", "app", "shop", "--source", "x"], ["new", "--what=app shop", "--source", "x"]),
        (["run", "shop", "--", "logs", "-f"], ["run", "--app=shop", "--", "logs", "-f"]),
        (["run", "--app", "shop", "--", "a", "b"], ["run", "--app", "shop", "--", "a", "b"]),
        (["dead-letters", "--send", "a", "b"], ["dead-letters", "--send", "--id=a b"]),
        # The same letter is a switch of one command, and of another an option with a value.
        (["dead-letters", "-s", "a"], ["dead-letters", "-s", "--id=a"]),
        (["logs", "-s", "redis"], ["logs", "-s", "redis"]),
        (["up", "--check"], ["up", "--check"]),
        # One of the developers' commands, which an installed Rabbitry has not.
        (["bench", "scale"], ["bench", "scale"]),
        ([], []),
        # Without a value `-h` asks for help.
        (["status", "-h"], ["status", "--help"]),
        (["doctor", "redis", "-h", "-e", "prod"], ["doctor", "--slug=redis", "--help", "-e", "prod"]),
        (["run", "-h", "--", "df", "-h"], ["run", "--help", "--", "df", "-h"]),
        (["status", "-h", "page.html"], ["status", "-h", "page.html"]),
        (["fix", "-h", "web1", "--all"], ["fix", "-h", "web1", "--all"]),
        (["explain", "--text", "-h"], ["explain", "--text", "-h"]),
        # An error message may begin with a dash.
        (["explain", "-bash: x: not found"], ["explain", "--text=-bash: x: not found"]),
        (["explain", "-fish:", "Unknown", "command"], ["explain", "--text=-fish: Unknown command"]),
        (["explain", "--- Logging error ---"], ["explain", "--text=--- Logging error ---"]),
        (["explain", "-f", "a.log"], ["explain", "-f", "a.log"]),
        (["explain", "-fa.log"], ["explain", "-fa.log"]),
        (["explain", "--fiel=a.log"], ["explain", "--fiel=a.log"]),
    ],
)
def test_a_bare_word_is_the_name(words: list[str], meant: list[str]) -> None:
    assert with_option_names(words, Collection.from_module(tasks)) == meant


@pytest.mark.parametrize(
    ("own", "passed_on"),
    [
        ("bench throughput", "--broker redis"),
        ("bench --name scale", "--workers 3"),
        ("bench --name=change", "--help"),
        ("bench", "--ssh"),
        ("bench --help", ""),
        ("logs worker --follow", ""),
    ],
)
def test_a_measurement_gets_the_options_after_its_name(own: str, passed_on: str) -> None:
    assert command.own_and_passed_on(f"{own} {passed_on}".split()) == (own.split(), passed_on.split())


@pytest.fixture
def made(monkeypatch: pytest.MonkeyPatch) -> Callable[[Callable[..., int | None]], Command]:
    """Makes the command that runs a function."""

    def make(function: Callable[..., int | None]) -> Command:
        module = SimpleNamespace(**{function.__name__: function})
        monkeypatch.setitem(sys.modules, f"rabbitry.commands.{function.__name__}", module)
        return Command(function.__name__, "Do it.")

    return make


Make = Callable[[Callable[..., int | None]], Command]


def test_a_command_still_has_its_help_after_that(made: Make) -> None:
    def logs(service: str = "", lines: int = 5) -> None:
        """Print logs.

        --service: whose
        --lines: how many
        """

    verb = made(logs)
    assert with_option_names(["logs", "--lines", "5", "x"], Collection(verb))[-1] == "--service=x"
    assert [option.help for option in verb.get_arguments()][:2] == ["whose", "how many"]


def test_an_error_is_shown_and_ends_with_its_code(made: Make, capsys: pytest.CaptureFixture[str]) -> None:
    def fails() -> None:
        raise StackError("no", "cure", exit_code=3)

    with pytest.raises(SystemExit) as caught:
        made(fails)(Context())
    assert caught.value.code == 3
    assert capsys.readouterr().err == "error: no\n\nhint: cure\n"


def test_the_hint_of_an_error_is_for_the_environment_that_was_chosen(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    shop = Environment("shop", tmp_path / "inventory/shop.yml", tmp_path)
    monkeypatch.setattr("rabbitry.cli.command.find", lambda *_, **__: shop)

    def fails(environment: Environment) -> None:
        raise StackError("no", "./inv status", more=[Fault("never", "./inv logs --env other")], exit_code=3)

    monkeypatch.setattr("rabbitry.commands.setup.down.down", fails)
    with pytest.raises(SystemExit) as caught:
        tasks.down(Context())
    assert caught.value.code == 3
    said = capsys.readouterr().err
    assert "hint: ./inv status --env shop\n" in said and "hint: ./inv logs --env other\n" in said


def test_a_verdict_is_the_exit_code(made: Make) -> None:
    def refuses() -> int:
        return 1

    def agrees() -> int:
        return 0

    made(agrees)(Context())
    with pytest.raises(SystemExit) as caught:
        made(refuses)(Context())
    assert caught.value.code == 1


WAITING = """
import subprocess, sys, types
from rabbitry.cli.command import Command, start

def wait():
    child = subprocess.Popen(["cat"], stdin=subprocess.PIPE)
    try:
        # Whoever reads this may end us at once.
        print(child.pid, flush=True)
        child.wait()
    finally:
        child.kill()
        child.wait()

sys.modules["rabbitry.commands.wait"] = types.SimpleNamespace(wait=wait)
tasks = types.ModuleType("tasks")
tasks.wait = Command("wait", "Wait for somebody.")
sys.argv = ["inv", "wait"]
start(tasks)
"""


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGHUP])
def test_a_command_that_is_ended_ends_what_it_began(number: signal.Signals) -> None:
    command = [sys.executable, "-c", WAITING]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        child = int(process.stdout.readline())
        process.send_signal(number)
        _, said = process.communicate(timeout=20)
    assert (process.returncode, said) == (130, "interrupted\n")
    assert not Path(f"/proc/{child}").exists()


def test_invoke_s_own_dry_run_is_refused_and_runs_nothing(
    made: Make, capsys: pytest.CaptureFixture[str]
) -> None:
    ran = []

    def destroys() -> None:
        ran.append(1)

    with pytest.raises(SystemExit):
        made(destroys)(Context(Config(overrides={"run": {"dry": True}})))
    assert ran == [] and "hint: ./inv up --check" in capsys.readouterr().err


COMMANDS = [one for one in vars(developers).values() if isinstance(one, Command)]
# What other code gives these functions, and the command line does not.
NO_OPTIONS = {
    "bench": ["argv"],
    "init": ["root"],
    "render": ["root"],
    "new": ["root"],
    "run": ["argv"],
    "smoke": ["only"],
}


@pytest.mark.parametrize("verb", COMMANDS, ids=lambda verb: str(verb.name))
def test_every_parameter_of_a_command_s_function_is_an_option_with_its_help(verb: Command) -> None:
    parameters = {one.removeprefix("as_").strip("_") for one in signature(verb.function).parameters}
    told = {found["name"].replace("-", "_") for found in OPTION.finditer(verb.help_text)}
    assert told == parameters - {"environment", *NO_OPTIONS.get(verb.name, [])}
    assert all(option.help for option in verb.get_arguments()) and len(COMMANDS) > 30


@pytest.mark.parametrize("verb", COMMANDS, ids=lambda verb: str(verb.name))
def test_no_line_of_an_options_help_is_dropped(verb):
    options = re.search(r"(?ms)^ *--[\w-]+[:,] .*", verb.function.__doc__)
    assert not options or OPTION.sub("", options[0]).split() == []


def test_the_text_of_explain_may_follow_two_dashes():
    assert command.as_invoke_reads(["explain", "--", "-ERR", "x"]) == ["explain", "--text=-ERR x"]


@pytest.mark.parametrize(
    ("typed", "hint"),
    [
        ("status --json", "./inv status --env prod --json   # or, for this machine: ./inv dev"),
        *(
            (typed, "./inv dev")
            for typed in ("run -- python manage.py flush", "call shop.wipe", "tasks --empty mail", "env")
        ),
    ],
)
def test_only_a_command_that_looks_is_hinted_for_production(monkeypatch, typed, hint):
    monkeypatch.setattr(sys, "argv", ["inv", *typed.split()])
    monkeypatch.setattr(wrong_turns, "other_environments", lambda: ["prod"])
    with pytest.raises(StackError) as refused, wrong_turns.explained(invocation(sys.argv[1])):
        raise NoStack("no stack", "./inv dev")
    assert refused.value.hint == hint and "`prod`" in refused.value.message


@pytest.mark.parametrize(("code", "hint"), [(130, "./inv up --full   # does the rest"), (1, "less site.log")])
def test_an_interrupted_up_is_continued_by_itself(monkeypatch, code, hint):
    monkeypatch.setattr(sys, "argv", ["inv", "up", "--full"])
    with pytest.raises(StackError) as ended, wrong_turns.explained(invocation("up")):
        raise StackError("it has ended", "less site.log", exit_code=code)
    assert (ended.value.hint, ended.value.exit_code) == (hint, code)


def test_a_command_that_is_not_named_is_not_imported() -> None:
    script = "import sys, tasks; sys.argv[1:] = ['--list']; tasks.start(tasks)"
    watch = f"import atexit, sys; atexit.register(lambda: print(*sys.modules, file=sys.stderr)); {script}"
    done = subprocess.run([sys.executable, "-c", watch], cwd=ROOT, capture_output=True, text=True, check=True)
    assert "topology" in done.stdout and "rabbitry.tasks" in done.stderr.split()
    assert [name for name in done.stderr.split() if name.startswith("rabbitry.commands")] == []


def test_the_commands_of_a_running_stack_do_not_import_the_readers_of_projects() -> None:
    """These take a fifth of the time of `status`."""
    modules = "projects.from_hosts commands.diagnosis.status commands.diagnosis.doctor commands.setup.smoke"
    imports = "".join(f", rabbitry.{name}" for name in modules.split())
    script = f"import sys, tasks{imports}; print(*sys.modules)"
    done = subprocess.run(
        [sys.executable, "-c", script], cwd=ROOT, capture_output=True, text=True, check=True
    )
    assert not {"rabbitry.detect.project", "tree_sitter"} & set(done.stdout.split())


def test_options_reach_the_function(monkeypatch: pytest.MonkeyPatch) -> None:
    from rabbitry import tasks
    from rabbitry.commands.diagnosis import status

    given: list[object] = []

    def taking(environment: Environment, **options: object) -> int:
        given.append((environment.name, options))
        return 3

    monkeypatch.setattr(status, "status", taking)
    with pytest.raises(SystemExit) as ended:
        tasks.status(Context(), json=True)
    assert ended.value.code == 3
    assert given == [("local", {"as_json": True})]


def test_tasks_py_names_every_command() -> None:
    offered = {name for name, one in vars(tasks).items() if isinstance(one, Command)}
    assert offered - vars(developers).keys() == set()


@pytest.mark.parametrize("verb", COMMANDS, ids=lambda verb: str(verb.name))
def test_hints_give_the_environment_to_the_commands_that_take_one(verb: Command) -> None:
    # The option of `init` names a new environment.
    assert ("env" in verb.option_help and verb.name != "init") == (verb.name not in WITHOUT_STACK)
