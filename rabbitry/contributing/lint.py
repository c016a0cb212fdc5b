"""The command `lint`: runs every linter and reports all their complaints."""

from __future__ import annotations

import shlex
import shutil
import sys
import time
from collections.abc import Sequence
from pathlib import Path

from rabbitry import report
from rabbitry.contributing import playbook_syntax
from rabbitry.contributing.repository import all_files, changed_files
from rabbitry.controller import programs
from rabbitry.errors import StackError
from rabbitry.stack.environment import ROOT

PLUGINS = "ansible_collections.rabbitry.stack.plugins"
YAML = (".yml", ".yaml")
WORKFLOWS = ".github/workflows/"
ACTIONLINT = "actionlint=1.7.12"


def lint(all: bool = False) -> int:
    """Run every linter; returns 1 when one complains.

    --all, -a: on all files
    """
    names = files(ROOT, all)
    linters = commands(ROOT, names)
    failed = []
    for name, argv in linters.items():
        if not argv:
            report.line(f"{report.paint('=', 'dim')} {name:<13} no changed file")
            continue
        if name == "actionlint" and not _find_or_install_actionlint():
            report.line(f"{report.paint('-', 'dim')} {name:<13} left out: install actionlint, or micromamba")
            continue
        began = time.monotonic()
        environment = {**programs.tools(), "NO_COLOR": "1"}
        if name == "ansible-lint":
            environment = playbook_syntax.environment_after_check(ROOT, names, environment)
        answer = programs.run(argv, folder=ROOT, environment=environment)
        seconds = time.monotonic() - began
        if answer.code:
            failed.append(name)
            report.foreign("\n".join(answer.lines))
        mark = report.paint("x", "red") if answer.code else report.paint("+", "green")
        report.line(f"{mark} {name:<13} {seconds:5.1f} s")
    if failed:
        report.line(f"{len(failed)} of {len(linters)} linters complain: {', '.join(failed)}")
    return 1 if failed else 0


def files(root: Path, whole: bool) -> list[str]:
    """Return the files to lint, all or only the changed ones, and print a line that says which."""
    if whole:
        report.line("All files")
        return all_files(root)
    try:
        names = changed_files(root)
    except StackError as error:
        report.line(f"All files, because git cannot list the changed ones: {error.message}")
        return all_files(root)
    noun = "file" if len(names) == 1 else "files"
    report.line(f"{len(names)} changed {noun}; ruff and mypy look at all")
    return names


def commands(root: Path, names: Sequence[str]) -> dict[str, list[str]]:
    """Return each linter's command line, by linter; it is empty if `names` has no file for that linter."""
    yamllint = ["yamllint", "--strict", "--config-file", ".config/yamllint.yml"]
    ansible_lint = ["ansible-lint", "--offline", "--config-file", ".config/ansible-lint.yml"]
    on_files = {
        "shellcheck": (["shellcheck"], [name for name in names if _is_shell(root / name)]),
        "yamllint": (yamllint, [name for name in names if name.endswith(YAML)]),
        "actionlint": (["actionlint"], [name for name in names if name.startswith(WORKFLOWS)]),
        "ansible-lint": (ansible_lint, ansible_content(names)),
    }
    source = ["--module", "tasks", "--package", "rabbitry", "--package", PLUGINS]
    return {
        "ruff check": ["ruff", "check", "."],
        "ruff format": ["ruff", "format", "--check", "."],
        "mypy": ["mypy", "--platform", "linux", *source],
        # With one cache for both, each run would check everything anew.
        "mypy, macOS": ["mypy", "--platform", "darwin", "--cache-dir", ".mypy_cache/darwin", *source],
        **{name: [*argv, *chosen] if chosen else [] for name, (argv, chosen) in on_files.items()},
    }


def _find_or_install_actionlint() -> bool:
    """Whether actionlint can be started. Its makers have no package on PyPI, so where it is missing,
    micromamba installs conda-forge's build into this environment; StackError if that fails.
    """
    if shutil.which("actionlint", path=programs.tools()["PATH"]):
        return True
    if not shutil.which("micromamba"):
        return False
    folder = Path(sys.prefix, "actionlint")
    command = ["micromamba", "create", "--yes", "--prefix", str(folder), "--override-channels"]
    command += ["--channel", "conda-forge", ACTIONLINT]
    if programs.run(command).code:
        raise StackError(f"micromamba cannot install `{ACTIONLINT}`", shlex.join(command))
    Path(sys.prefix, "bin/actionlint").symlink_to(folder / "bin/actionlint")
    return True


def ansible_content(names: Sequence[str]) -> list[str]:
    """The arguments for ansible-lint: a role as its folder, because only then its syntax is checked.

    If ansible-lint searches the files itself, it spends an eighth of its time on those of other programs.
    """
    roles = {"/".join(name.split("/")[:2]) for name in names if name.startswith("roles/")}
    plugins = [name for name in names if name.startswith("plugins/") and "_utils/" not in name]
    documents = [name for name in names if name.endswith(YAML) and not name.startswith("roles/")]
    return [*sorted(roles), *plugins, *documents]


def _is_shell(path: Path) -> bool:
    if path.is_symlink():
        return False
    with path.open("rb") as stream:
        first = stream.readline(80)
    return first.startswith(b"#!") and first.split()[0].rpartition(b"/")[2] in (b"sh", b"bash")
