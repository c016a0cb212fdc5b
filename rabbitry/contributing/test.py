"""The command `test`: runs the test suites; tests are skipped if their test hosts cannot be started."""

from __future__ import annotations

import shutil
import sys

from rabbitry import report
from rabbitry.contributing import shards
from rabbitry.contributing.shards import PLAIN
from rabbitry.controller import programs
from rabbitry.errors import StackError, listed
from rabbitry.installation import version
from rabbitry.stack.environment import ROOT

# The one file with a test host that the default run has. All other hosts are in the shard `ci`, or long.
STACK = "flow/team/test_ordinary_user.py"
NO_TESTS_RAN = 5
OPENING = """\
On two cores this takes 4 to 8 minutes, or 2 to 4 without Docker. The first run also builds the image
of the test host, whose set-up prints nothing for a minute or two.
Left out: further hosts, older releases, molecule and other slow tests (./inv test --shard ci),
and the long tests of each suite (./inv test --shard list).
"""


def suites() -> list[str]:
    """The test suites in tests/, plain ones first."""
    folders = sorted(path.name for path in (ROOT / "tests").iterdir() if any(path.glob("test_*.py")))
    return [*(name for name in PLAIN if name in folders), *(n for n in folders if n not in PLAIN)]


def test(suite: str = "", verbose: bool = False, shard: str = "") -> int:
    """Run all tests of one suite, or the quick ones with one real stack; returns pytest's exit code.

    If a suite is named, it fails when its test hosts cannot be started; otherwise such tests are skipped.

    --suite, -s: only this folder of tests/, with all that it has
    --verbose, -v: print the name of each test
    --shard: one part of a suite, such as `flow-3`. `list` names all shards, and `all` runs every test that
      has not passed yet for this version
    """
    known = suites()
    record = ROOT / ".state" / f"tests-{version()}.jsonl"
    parts = shards.Shards(
        ROOT, record, _commit(), lambda name, more: _pytest([name], ["--whole", *more], verbose)
    )
    known_shards = [shards.CI, *parts.names(known)]
    if shard == "list":
        report.line("\n".join(known_shards))
        return 0
    if shard and shard not in (*known_shards, shards.ALL):
        raise StackError(f"no shard `{shard}`", "./inv test --shard list")
    if suite and suite not in known:
        raise StackError(f"no suite `{suite}`; known: {listed(known)}", "./inv test")
    if shard == shards.ALL:
        return parts.run_all([suite] if suite else known)
    if shard == shards.CI:
        return _pytest(known, ["--require-hosts", "-m", shards.CI], verbose)
    if shard:
        return parts.run_one(shard)
    if suite:
        return parts.pytest(suite, [])
    report.line(OPENING)
    return _pytest([*PLAIN, STACK], ["-m", f"not {shards.CI}"], verbose)


def _pytest(names: list[str], further: list[str], verbose: bool) -> int:
    """Run pytest on the suites `names`; a single one fails when its test hosts cannot be started."""
    # `loadscope` keeps the tests that share a test host in one process, in tests/conftest.py's order.
    arguments = ["--numprocesses=auto", "--dist=loadscope", "--no-loadscope-reorder"]
    # Without this the run would wait for ever after one of its processes has crashed.
    arguments += ["--max-worker-restart=0", *(["-vv"] if verbose else [])]
    arguments += ["--require-hosts"] if len(names) == 1 and names[0] not in PLAIN else []
    folders = [f"tests/{name}" for name in names]
    command = [sys.executable, "-m", "pytest", *arguments, *further, *folders]
    code = programs.call(command, folder=ROOT, environment=programs.tools())
    if code == NO_TESTS_RAN:
        raise StackError(f"no test ran in {', '.join(folders)}", "./inv test --verbose")
    return code


def _commit() -> str:
    """The checkout's commit, with a `+` after uncommitted changes; "" without git."""
    command = ["git", "describe", "--always", "--exclude=*", "--abbrev=8", "--dirty=+"]
    return programs.run(command, folder=ROOT).output.strip() if shutil.which("git") else ""
