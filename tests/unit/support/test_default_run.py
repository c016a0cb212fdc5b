"""`./inv test` has one stack, CI calls each everyday command, and our own deprecation warnings fail."""

from __future__ import annotations

import subprocess
import sys
import warnings
from pathlib import Path

import pytest

from rabbitry.cli.help_text import EVERYDAY
from tests.support.lived_in import deprecations
from tests.support.lived_in.watch import Watch
from tests.support.repository import ROOT

COLLECT = """
import pytest

class Calls:
    def pytest_collection_finish(self, session):
        from tests.support.scheduling import group_of

        hosts = [item for item in session.items if item.get_closest_marker("hosts")]
        default = [item for item in hosts if not item.get_closest_marker("ci")]
        print("groups:", *{group_of(item.nodeid) for item in default})
        for name, items in (("calls:", hosts), ("default:", default)):
            print(name, *(one for item in items for mark in item.iter_markers("calls") for one in mark.args))

raise SystemExit(pytest.main(["--collect-only", "-qq", "tests/flow/team"], [Calls()]))
"""
PIKA = "BlockingConnection is deprecated and will be removed in Pika 2.0. Use Connection instead"
# A module, the warning that its call causes, and whether the run fails.
WARNINGS = [
    ("rabbitry.servers.clients", "old", True),
    ("ansible_collections.rabbitry.stack.plugins.action.preflight", "old", True),
    ("_rabbitry.evidence.collect", "old", True),
    ("rabbitry_probe", "old", True),
    ("stack_settings", "old", True),
    ("kombu.transport", "old", False),
    ("rabbitry.servers.clients", PIKA, False),
    ("rabbitry.servers.clients", PIKA.replace("BlockingConnection", "PlainCredentials"), True),
]
WARN = 'exec("import warnings; warnings.warn(%r, DeprecationWarning)", {"__name__": %r})'


@pytest.fixture(scope="module")
def collected() -> dict[str, list[str]]:
    done = subprocess.run([sys.executable, "-c", COLLECT], cwd=ROOT, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return {words[0]: words[1:] for words in map(str.split, done.stdout.splitlines()) if words}


@pytest.mark.ci
def test_ci_calls_each_everyday_command_and_those_that_undo_a_loss(collected) -> None:
    missing = {*EVERYDAY, "rollback", "backup", "restore"} - set(collected["calls:"])
    assert not missing, "add a step to a test with a host, and mark it with `calls`"


@pytest.mark.ci
def test_the_default_run_has_one_real_stack(collected) -> None:
    assert len(collected["groups:"]) == 1
    assert {"up", "smoke", "deploy", "status"} <= set(collected["default:"])


@pytest.mark.parametrize(
    ("line", "is_call"),
    [
        ("./inv up", True),
        ("rabbitry init && rabbitry up --yes", True),
        ("/opt/tool/bin/rabbitry up", True),
        ("invoke up --help", False),
        ("./inv help up", False),
        ("./inv upgrade", False),
    ],
)
def test_only_a_run_of_the_command_is_a_call(line: str, is_call: bool) -> None:
    watch = Watch()
    watch.command([line])
    assert watch.has_called("up") is is_call


@pytest.mark.parametrize(("module", "message", "fails"), WARNINGS)
def test_our_deprecation_is_an_error_in_pytest(module: str, message: str, fails: bool) -> None:
    with warnings.catch_warnings(record=True):
        try:
            exec(WARN % (message, module))
        except DeprecationWarning:
            assert fails
        else:
            assert not fails


@pytest.fixture
def noted(tmp_path: Path, pytestconfig: pytest.Config):
    """Runs Python as on a test host, and returns what it has written down."""
    notes = tmp_path / "notes"
    notes.touch()
    source = deprecations.program(str(notes), pytestconfig.getini("filterwarnings"))
    (tmp_path / "sitecustomize.py").write_text(source)

    def run(*words: str) -> str:
        variables = {"PYTHONPATH": str(tmp_path)}
        subprocess.run([sys.executable, *words], env=variables, capture_output=True, check=True)
        return notes.read_text()

    return run


@pytest.mark.parametrize(("module", "message", "fails"), WARNINGS)
def test_a_host_writes_our_deprecation_down_and_goes_on(
    noted, module: str, message: str, fails: bool
) -> None:
    assert noted("-c", WARN % (message, module)) == (f"<string>:1: {message}\n" if fails else "")


@pytest.mark.parametrize(
    ("path", "fails"),
    [
        ("rabbitry/tasks.py", True),
        ("lib/site-packages/ansible_collections/rabbitry/stack/plugins/modules/seal.py", True),
        ("rabbitry/.venv/bin/ansible-playbook", False),
        ("rabbitry/venv/lib/site-packages/celery/__main__.py", False),
    ],
)
def test_a_program_is_ours_by_its_path(noted, path: str, fails: bool, tmp_path: Path) -> None:
    (tmp_path / path).parent.mkdir(parents=True)
    (tmp_path / path).write_text("import warnings; warnings.warn('old', DeprecationWarning)")
    assert bool(noted(str(tmp_path / path))) is fails
