"""Asks git where an application's folder stands: its commit, and the files that are not as committed."""

from __future__ import annotations

import os
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from .commands import program, run
from .error import CommandError

# These variables point git to another repository; git sets them in hooks, for example.
ELSEWHERE = {"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY"}
# With more files than this, one name stands for a whole folder.
MOST_IN_FOLDER = 20


@dataclass(frozen=True)
class Status:
    """What `git status` says of a folder; paths are relative to it, and an ignored folder has one path."""

    commit: str = ""
    branch: str = ""
    changed: Sequence[str] = ()
    ignored: Sequence[str] = ()


def status(root: Path) -> Status:
    """Ask git about the folder `root`. The answer is empty where git cannot tell.

    That is outside of a repository, in a folder that is ignored itself, and in a repository that another
    account owns.
    """
    options = ("--porcelain=v2", "-z", "--branch", "--no-ahead-behind", "--no-renames")
    try:
        prefix = _git(root, "rev-parse", "--show-prefix").removesuffix("\n")
        output = _git(root, "status", *options, "--ignored=matching", "--untracked-files=all", "--", ".")
    except CommandError:
        return Status()
    headers, changed, ignored = {}, list[str](), list[str]()
    for line in filter(None, output.split("\0")):
        kind = line[0]
        if kind == "#":
            name, _, value = line[2:].partition(" ")
            headers[name] = value
            continue
        # Git prints paths from the repository's top, after a number of fields that depends on the kind.
        path = line.split(" ", {"1": 8, "u": 10}.get(kind, 1))[-1]
        if kind == "!" and prefix.startswith(path) and path.endswith("/"):
            return Status()
        (ignored if kind == "!" else changed).append(path.removeprefix(prefix).rstrip("/"))
    commit, branch = headers["branch.oid"], headers["branch.head"]
    return Status(commit * (commit != "(initial)"), branch * (branch != "(detached)"), changed, ignored)


def read_head(root: Path, branch: str) -> None:
    """Open the files that a commit or a checkout changes, so that a run notes them among its inputs."""
    names = ("HEAD", f"refs/heads/{branch}" if branch else "HEAD", "packed-refs", "reftable/tables.list")
    with suppress(CommandError):
        paths = _git(root, "rev-parse", *(word for name in names for word in ("--git-path", name)))
        for path in paths.splitlines():
            with suppress(OSError):
                (root / path).open("rb").close()


def is_ancestor(root: Path, commit: str) -> bool | None:
    """Whether HEAD of the repository at `root` is `commit` or comes after it; None if the repository does not
    have that commit, or lacks the history to tell.
    """
    try:
        count = _git(root, "rev-list", "--count", "--end-of-options", f"HEAD..{commit}^{{commit}}", "--")
    except CommandError:
        return None
    return True if int(count) == 0 else None if is_shallow(root) else False


def is_shallow(root: Path) -> bool:
    """Whether the repository at `root` lacks its older commits, as a CI job's usually does."""
    return _git(root, "rev-parse", "--is-shallow-repository").strip() == "true"


def files_at(paths: Sequence[str], files: Collection[str]) -> list[str]:
    """The `files` at or below these paths, sorted. A folder with many files stands for them."""
    below: dict[str, list[str]] = {path: [] for path in paths}
    for name in files if below else ():
        path = name
        while path and path not in below:
            path = path.rpartition("/")[0]
        below.get(path, []).append(name)
    return sorted(
        name for path, names in below.items() for name in (names if len(names) <= MOST_IN_FOLDER else [path])
    )


def _git(root: Path, *words: str) -> str:
    environment = {name: value for name, value in os.environ.items() if name not in ELSEWHERE}
    environment |= {"GIT_OPTIONAL_LOCKS": "0", "GIT_NO_LAZY_FETCH": "1", "LC_ALL": "C.UTF-8"}
    return run([program("git"), *words], environment, root)
