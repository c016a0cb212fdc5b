"""Settings of all tests: where imports come from, what needs test hosts, and what a failure shows."""

from __future__ import annotations

import atexit
import compileall
import gc
import importlib
import itertools
import os
import shutil
import sys
import sysconfig
from collections import Counter
from collections.abc import Generator, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

REPOSITORY = Path(__file__).resolve().parents[1]
COLLECTIONS = REPOSITORY / ".ansible" / "collections"
LINK = COLLECTIONS / "ansible_collections" / "rabbitry" / "stack"

if not LINK.is_dir():  # `inv` makes it too; a bare pytest has not asked `inv`
    LINK.parent.mkdir(parents=True, exist_ok=True)
    LINK.unlink(missing_ok=True)  # some programs unpack a link as a file
    LINK.symlink_to("../../../..")
    importlib.invalidate_caches()  # Python remembers that the folder was missing
sys.path[:0] = [str(REPOSITORY), str(COLLECTIONS)]
# Many images set this; each Python that a test starts would compile all that it imports.
os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
sys.dont_write_bytecode = False
# Most objects come from imports and the collection, and stay: searching them for garbage is lost time.
gc.set_threshold(50_000)
atexit.register(gc.freeze)
importlib.import_module("tests.requirements").check(REPOSITORY)
# A failed `assert` in these shows its values, as one in a test file does.
pytest.register_assert_rewrite(
    "tests.unit.shared", "tests.examples.promises", "tests.support.celery_faults.each_patch"
)

from rabbitry.contributing.shards import PLAIN  # noqa: E402 - it is importable only from here on
from rabbitry.contributing.test import STACK  # noqa: E402 - the same
from rabbitry.report import complete_commands  # noqa: E402 - the same
from tests.support import evidence, images  # noqa: E402 - the same
from tests.support.hosts import Host  # noqa: E402 - the same
from tests.support.isolation import isolated, pretend_linux  # noqa: E402 - the same
from tests.support.lived_in.watch import WATCH  # noqa: E402 - the same

FAILED_STEP = pytest.StashKey[dict[str, str]]()
HEEDS_WARNINGS = pytest.StashKey[bool]()
WITHOUT_HOSTS = tuple(f"tests/{suite}/" for suite in PLAIN)
OF_APPLICATIONS = ("amqp", "billiard", "celery", "click", "dateutil", "kombu", "redis", "vine")
NUMBERS = itertools.count()
ISOLATION = ExitStack()
# The threads are those of pytest-xdist and of other tests. On a test host this warning counts.
FORK_BESIDE_THREADS = pytest.mark.filterwarnings("ignore:This process .* multi-threaded:DeprecationWarning")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--require-hosts",
        action="store_true",
        help="fail, instead of leaving tests out, when hosts cannot be started",
    )
    parser.addoption(
        "--account",
        choices=("root", "ordinary"),
        help="only the tests that need root or test hosts, or only the others",
    )
    parser.addoption(
        "--whole", action="store_true", help="run what is marked long, and every scenario of every role"
    )


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line(
        "markers", "hosts: needs test hosts, so Docker; left out with a word when there is none"
    )
    config.addinivalue_line(
        "markers", "steps: tests of a class that build on each other: after a failure none is run"
    )
    config.addinivalue_line("markers", "long: runs only with --whole, that is, when its suite is asked for")
    config.addinivalue_line("markers", "ci: runs in the shard `ci`, and not in a plain `./inv test`")
    config.addinivalue_line("markers", "calls(*commands): runs these on a host, and asserts what they did")
    config.addinivalue_line("markers", "programs(*names): needs these programs; skipped if one is missing")
    config.addinivalue_line("markers", "root(why): its subject is what only root may do; skipped for others")
    config.addinivalue_line("markers", "linux(why): its subject is what only Linux has; skipped on a Mac")
    config.addinivalue_line("markers", "as_linux: makes up a Linux machine, and says so to the code on a Mac")
    config.stash[FAILED_STEP] = {}
    WATCH.on = True
    # A bare `pytest` runs what `./inv test` runs without hosts.
    if config.args_source is config.ArgsSource.TESTPATHS and not (
        config.option.keyword or config.option.whole
    ):
        config.option.markexpr = config.option.markexpr or "not ci"
    wants_hosts = config.getoption("--require-hosts") and config.getoption("--account") != "ordinary"
    if wants_hosts and (reason := images.why_not_built()):
        raise pytest.UsageError(f"--require-hosts: {reason}")


def pytest_sessionstart(session: pytest.Session) -> None:
    """An application writes no bytecode, and uv installs none: each test's would compile Celery anew."""
    if not hasattr(session.config, "workerinput"):
        for name in OF_APPLICATIONS:
            compileall.compile_dir(Path(sysconfig.get_path("purelib"), name), quiet=2)


def pytest_itemcollected(item: pytest.Item) -> None:
    """What a plain `./inv test` does not collect is in the shard `ci`."""
    is_quick = not (item.get_closest_marker("long") or item.get_closest_marker("ci"))
    # Other tests also run earlier releases of ours, whose warnings nobody can mend.
    item.stash[HEEDS_WARNINGS] = is_quick and item.nodeid.startswith("tests/flow/")
    is_plain = item.nodeid.startswith(WITHOUT_HOSTS) and not item.get_closest_marker("hosts")
    if not is_plain and not item.nodeid.startswith(f"tests/{STACK}::"):
        item.add_marker("ci")
    item.add_marker(FORK_BESIDE_THREADS)


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    def is_wanted(item: pytest.Item) -> bool:
        account = "root" if any(map(item.get_closest_marker, ("hosts", "root"))) else "ordinary"
        is_too_long = item.get_closest_marker("long") and not config.getoption("--whole")
        return not is_too_long and config.getoption("--account") in (None, account)

    # Deselected and not skipped: the default run has a budget, and nothing is missing for them.
    config.hook.pytest_deselected(items=[item for item in items if not is_wanted(item)])
    items[:] = filter(is_wanted, items)
    if hasattr(config, "workerinput"):
        from tests.support.scheduling import longest_first  # a run without workers needs no xdist

        items[:] = longest_first(items)
    wanting = [item for item in items if item.get_closest_marker("hosts")]
    # A plan starts no host, and would not look up the fixtures of a skipped test.
    if wanting and not config.getoption("--setup-plan") and (reason := images.why_not_built()):
        for item in wanting:
            item.add_marker(pytest.mark.skip(reason=reason))


def pytest_collection_finish() -> None:
    gc.freeze()


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: Any) -> Any:
    if config.getoption("dist") != "loadscope":
        return None
    from tests.support.scheduling import Scheduling  # a run without workers needs no xdist

    return Scheduling(config, log)


@pytest.fixture(autouse=True, scope="session")
def no_inherited_options() -> None:
    """A pytest that a test starts does not know the options of this run."""
    os.environ.pop("PYTEST_ADDOPTS", None)
    os.environ["EDITOR"] = "vi"  # without it, hints name an editor of the machine


@pytest.fixture(scope="session", autouse=True)
def _without_flushes() -> Iterator[None]:
    """Tests write many thousands of files that need not survive a power cut. Test hosts flush as usual."""
    with pytest.MonkeyPatch.context() as patch:
        for name in ("flush_descriptor", "flush_filesystems"):
            patch.setattr(
                f"ansible_collections.rabbitry.stack.plugins.module_utils.host.files.{name}", lambda *_: None
            )
        yield


@pytest.fixture
def tmp_path(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """As pytest's own, which lists the folders of all earlier tests to find a name."""
    return tmp_path_factory.mktemp(f"test_{next(NUMBERS)}", numbered=False)


@pytest.fixture(autouse=True)
def no_environment_selected() -> Generator[None]:
    """A command selects its environment for its whole process, which the tests share."""
    yield
    complete_commands(None)


@pytest.fixture(autouse=True)
def _as_linux(request: pytest.FixtureRequest) -> None:
    if request.node.get_closest_marker("as_linux"):
        pretend_linux(request.getfixturevalue("monkeypatch"))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """A test without hosts, with its fixtures, neither sees nor touches what is on this machine."""
    if item.get_closest_marker("hosts") or not item.nodeid.startswith(WITHOUT_HOSTS):
        return (yield)
    with ISOLATION:
        ISOLATION.enter_context(isolated(*_programs(item)))
        return (yield)


@pytest.fixture(autouse=True)
def _hosts_end_outside_isolation(request: pytest.FixtureRequest) -> Iterator[None]:
    """The session's fixtures end with its last test, which may be isolated, and need Docker for that."""
    yield
    if request.node.get_closest_marker("hosts"):
        request.session.addfinalizer(ISOLATION.close)


def pytest_runtest_setup(item: pytest.Item) -> None:
    if item.get_closest_marker("root") and os.geteuid():
        pytest.skip("their subject is what only root may do")
    if (mark := item.get_closest_marker("linux")) and sys.platform != "linux":
        pytest.skip(f"only Linux has {mark.args[0]}")
    if missing := [name for name in _programs(item) if not shutil.which(name)]:
        pytest.skip(f"{missing[0]} is not installed")
    WATCH.filters = item.config.getini("filterwarnings") if item.stash[HEEDS_WARNINGS] else ()
    if item.get_closest_marker("steps") and (failed := item.config.stash[FAILED_STEP].get(_sequence(item))):
        pytest.skip(f"builds on {failed}, which failed")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None]:
    """A test that has passed ends with the comparison of its hosts, and has called what its mark says."""
    WATCH.commands.clear()
    yield
    WATCH.compare()
    marked = [command for mark in item.iter_markers("calls") for command in mark.args]
    missing = [command for command in marked if not WATCH.has_called(command)]
    assert not missing, f"the mark `calls` names {missing}, which the test has not run on a host"


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown() -> Generator[None]:
    """So does one that has failed, and a fixture that has removed its host."""
    yield
    WATCH.compare()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed:
        if item.get_closest_marker("steps"):
            item.config.stash[FAILED_STEP].setdefault(_sequence(item), item.name)
        for host in _hosts_of(getattr(item, "funcargs", {})):
            report.sections.append((f"evidence of {host.name}", evidence.collect(host)))
    return report


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """One line for each reason of skipping."""
    reasons = Counter(report.longrepr[2] for report in terminalreporter.stats.get("skipped", ()))
    for reason, count in reasons.most_common():
        terminalreporter.write_line(f"{count} skipped: {reason.removeprefix('Skipped: ')}")


def _programs(item: pytest.Item) -> list[str]:
    return [name for mark in item.iter_markers("programs") for name in mark.args]


def _sequence(item: pytest.Item) -> str:
    """Name the sequence of steps that a test is in: its file and class."""
    return item.nodeid.rpartition("::")[0]


def _hosts_of(arguments: dict[str, Any]) -> list[Host]:
    values = [
        host
        for value in arguments.values()
        if not isinstance(value, Mock)
        for host in getattr(value, "hosts", [getattr(value, "host", value)])
    ]
    return list(dict.fromkeys(value for value in values if isinstance(value, Host)))
