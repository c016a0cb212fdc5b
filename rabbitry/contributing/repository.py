"""Lists Rabbitry's own files, in a clone or in a copy without git."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from rabbitry.controller import programs
from rabbitry.errors import StackError

# What git calls the main branch of `origin`, whatever its name is.
MAIN = "origin/HEAD"
LINK = ".ansible/collections/ansible_collections/rabbitry/stack"
# Anything else at the top is the user's, such as notes or a virtualenv.
TOP = (
    *(".ansible", ".ci", ".config", ".gitattributes", ".github", ".gitignore"),
    *("CHANGELOG.md", "CONTRIBUTING.md", "LICENSE", "README.md"),
    *("ansible.cfg", "galaxy.yml", "inv", "pyproject.toml", "tasks.py"),
    *("compose", "docs", "examples", "inventory", "meta", "playbooks", "plugins", "rabbitry", "roles"),
    *("tests", "troubleshooting"),
)


def entries(root: Path) -> list[str]:
    """Return each file and link that git would commit."""
    # Without its own .git, a copy may be in a repository that ignores it.
    if (root / ".git").exists():
        with contextlib.suppress(StackError):
            listed = git(root, "ls-files", "--cached", "--others", "--exclude-standard", "-z", "--", *TOP)
            return sorted({name for name in listed.split("\0") if name and (root / name).exists()})
    from pathspec import GitIgnoreSpec  # a test tool, and the list of commands imports this file

    rules = root / ".gitignore"
    ignored = GitIgnoreSpec.from_lines(
        rules.read_text(encoding="utf-8").splitlines() if rules.exists() else ()
    )
    # pathspec does not follow the exceptions by which git keeps only the link of .ansible.
    link = [LINK] if (root / LINK).exists() else []
    return sorted([*link, *_walk(root, set(TOP) - {".ansible"}, ignored.match_file)])


def all_files(root: Path) -> list[str]:
    """Return the `entries` without links to folders."""
    return [name for name in entries(root) if (root / name).is_file()]


def changed_files(root: Path) -> list[str]:
    """Return the files that this branch has changed or added since it left origin's main branch, whether
    committed or not.

    StackError where git does not know that.
    """
    left = git(root, "merge-base", "HEAD", MAIN).strip()
    differing = git(root, "diff", "--relative", "--name-only", "--diff-filter=d", "-z", left)
    new = git(root, "ls-files", "--others", "--exclude-standard", "-z")
    return sorted(set((differing + new).split("\0")).intersection(all_files(root)))


def git(root: Path, *words: str) -> str:
    """Return git's output; StackError if git fails or is missing."""
    answer = programs.run(["git", *words], folder=root)
    if answer.code:
        reason = answer.lines[0] if answer.lines else f"status {answer.code}"
        raise StackError(f"`git {' '.join(words)}` failed: {reason}")
    return answer.output


def _walk(root: Path, names: Iterable[str], is_ignored: Callable[[str], bool]) -> Iterator[str]:
    for name in names:
        path = root / name
        if path.is_dir() and not path.is_symlink():
            if not is_ignored(f"{name}/"):
                yield from _walk(root, (f"{name}/{inner.name}" for inner in path.iterdir()), is_ignored)
        elif path.exists() and not is_ignored(name):
            yield name
