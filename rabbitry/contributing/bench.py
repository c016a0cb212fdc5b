"""The command `bench`: compares the speed of Rabbitry and of a plain script on fresh test hosts."""

from __future__ import annotations

import sys
from collections.abc import Sequence

from rabbitry.cli.words import own_and_passed_on
from rabbitry.controller import programs
from rabbitry.errors import StackError
from rabbitry.stack.environment import ROOT


def names() -> list[str]:
    """The names of all measurements, which are the programs in tests/bench that take options."""
    files = (ROOT / "tests" / "bench").glob("*.py")
    return sorted(path.stem for path in files if "def main(arguments" in path.read_text(encoding="utf-8"))


def bench(name: str = "provision", argv: Sequence[str] = tuple(sys.argv)) -> int:
    """Run one measurement with the options that follow its name in `argv`, and return its exit code.

    --name, -n: `change`, `commands`, `dev`, `provision`, `scale` or `throughput`; also without the option
    """
    if name not in names():
        raise StackError(f"no measurement `{name}`; known: {', '.join(names())}", f"./inv bench {names()[0]}")
    _, options = own_and_passed_on(argv[argv.index("bench") :])
    program = [sys.executable, "-m", f"tests.bench.{name}", *options]
    environment = {**programs.tools(), "PYTHONPATH": str(ROOT / ".ansible" / "collections")}
    return programs.call(program, folder=ROOT, environment=environment)
