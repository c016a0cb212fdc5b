"""Asks git where an application's folder stands: its commit, and the files that are not as committed."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.releases.origin import Origin
from ..collection import SAMPLE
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
    ignored: list[str] = field(default_factory=list)


def status(root: Path) -> Status:
    """Ask git about the folder `root`. The answer is empty outside of a repository, and in an ignored folder.

    Raises CommandError if there is a repository and git does not answer, as for one of another account.
    """
    real = root.resolve()
    top = next((folder for folder in (real, *real.parents) if _has_repository(folder)), None)
    # The sample is Rabbitry's own, wherever that is installed.
    if not top or not real.is_dir() or real.match(SAMPLE):
        return Status()
    options = (
        "--porcelain=v2",
        "-z",
        "--branch",
        "--no-ahead-behind",
        "--no-renames",
        "--ignore-submodules=none",
    )
    try:
        prefix = _git(root, "rev-parse", "--show-prefix").removesuffix("\n")
        output = _git(root, "status", *options, "--ignored=matching", "--untracked-files=all", "--", ".")
        changed = _hidden_edits(root)
    except CommandError as error:
        is_foreign = top.stat().st_uid != os.geteuid() and not error.hint
        trust = f"git config --global --add safe.directory {shlex.quote(str(top))}   # if you trust its owner"
        hint = trust if is_foreign else error.hint or f"git -C {shlex.quote(str(root))} status"
        raise CommandError(f"its commit and its ignored files are not known, since {error}", hint) from error
    headers, ignored = {}, list[str]()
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
    commit = "" if commit == "(initial)" else commit
    return Status(commit, "" if branch == "(detached)" else branch, changed, ignored)


def _has_repository(folder: Path) -> bool:
    mark = folder / ".git"
    return os.path.lexists(mark) and not (
        mark.is_dir() and os.access(mark, os.R_OK) and not any(mark.iterdir())
    )


def _hidden_edits(root: Path) -> list[str]:
    """The edited files that `git status` passes over, by `--skip-worktree` or `--assume-unchanged`."""
    entries = (line.partition("\t") for line in _git(root, "ls-files", "-z", "-v", "--stage").split("\0"))
    marked = {name: about.split()[2] for about, _, name in entries if re.match("[Sa-z] 100", about)}
    names = [name for name in marked if (root / name).is_file()]
    now = _git(root, "hash-object", "--", *names).split() if names else []
    return [name for name, blob in zip(names, now, strict=True) if blob != marked[name]]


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


def tree_and_time(root: Path, commit: str) -> tuple[str, int]:
    """git's name for the files of `root` in a commit, and the commit's time; ("", 0) if there are none."""
    with suppress(CommandError):
        if commit:
            tree = _git(root, "rev-parse", "--verify", "--end-of-options", f"{commit}:./").strip()
            return tree, int(_git(root, "rev-list", "--timestamp", "-1", commit, "--").split()[0])
    return "", 0


def has_files_of(root: Path, origin: Origin) -> bool:
    """Whether a commit in the history of HEAD gives the folder `root` the files of the commit of `origin`.

    Earlier commits do not count: `origin` may be the revert of what came after them.
    """
    tree, _ = tree_and_time(root, origin["commit"])
    later = f"^{origin['commit']}" if tree else f"--max-age={origin['committed']}"
    if not (tree := tree or origin["tree"]):
        return False
    objects = _git(root, "log", "--format=%T", "--raw", "-t", "-m", "--no-abbrev", later, "HEAD", "--", ".")
    # The tree of a whole commit, or that which a commit has given to a folder.
    return bool(re.search(rf"(?m)^(:\d+ 040000 \w+ )?{re.escape(tree)}\b", objects))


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


def tracked_lines(folder: Path, words: Sequence[str]) -> list[tuple[str, str]]:
    """(path from `folder`, line) for each line with one of the `words`, in any case, in all files that git
    tracks in the repository around `folder`; [] without a repository.
    """
    patterns = [part for word in words for part in ("-e", word)]
    options = ("-I", "-i", "-F", "-z", "--no-color", "--no-line-number", "--no-column")
    # Without a match git fails too.
    with suppress(CommandError):
        lines = _git(folder, "grep", *options, *patterns, "--", ":/").split("\n")
        return [(file, text) for file, _, text in (line.partition("\0") for line in lines) if text]
    return []


def _git(root: Path, *words: str) -> str:
    environment = {name: value for name, value in os.environ.items() if name not in ELSEWHERE}
    environment |= {"GIT_OPTIONAL_LOCKS": "0", "GIT_NO_LAZY_FETCH": "1", "LC_ALL": "C.UTF-8"}
    return run([program("git"), *words], environment, root)
