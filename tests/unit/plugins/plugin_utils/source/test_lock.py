"""The packages that an application asks for: by requirements files, and by locks that a tool exports."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import lock
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.commands import Tools
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.error import CommandError, ProjectError

HASHED = "celery==5.7.0 \\\n    --hash=sha256:00\n"


def write(root: Path, **files: str) -> Path:
    for name, text in files.items():
        (root / name.replace("__", ".")).write_text(text)
    return root


class FakeUv:
    """Answers every command of uv with `says`, or fails with it, and keeps the `words` that it was given."""

    def __init__(self, says: str | CommandError, monkeypatch: pytest.MonkeyPatch) -> None:
        self.says = says
        self.words: list[tuple[str, ...]] = []
        monkeypatch.setattr(Tools, "uv", lambda _, *words: self.answer(words))

    def answer(self, words: tuple[str, ...]) -> str:
        self.words.append(words)
        if isinstance(self.says, CommandError):
            raise self.says
        return self.says


@pytest.fixture
def root(tmp_path: Path) -> Path:
    """The folder of an application, with the tools' cache beside it."""
    (tmp_path / "app").mkdir()
    return tmp_path / "app"


def packages(root: Path, is_built: bool = False, index: str = "") -> lock.Packages:
    return lock.of_project(root, Tools(root.parent / "cache", index), is_built)


def test_hashed_requirements_are_a_lock_and_others_leave_choices(root: Path) -> None:
    write(root, one__txt=HASHED, two__txt="celery==5.7.0\nrequests\n")
    assert lock.of_file(root / "one.txt", Tools(root)).lock == "celery==5.7.0 --hash=sha256:00\n"
    found = lock.of_file(root / "two.txt", Tools(root))
    assert (found.lock, found.wanted, found.pins) == ("", "celery==5.7.0\nrequests\n", {"celery": "5.7.0"})


def test_files_that_are_included_are_read(root: Path) -> None:
    write(root, base__txt="redis>=7\n", requirements__txt="-r base.txt\nrequests\n--pre\n")
    assert packages(root).wanted == "redis>=7\nrequests\n--pre\n"


def test_a_lock_is_exported_once_until_it_or_its_project_changes(
    root: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write(root, uv__lock="", pyproject__toml="")
    uv = FakeUv(f"--index-url https://host\n{HASHED}", monkeypatch)
    first = packages(root)
    assert (first.lock, first.origin) == ("celery==5.7.0 --hash=sha256:00\n", "uv.lock")
    assert packages(root) == first
    assert len(uv.words) == 1
    assert {"--locked", "--no-emit-project", "--no-dev"} <= set(uv.words[0])
    write(root, pyproject__toml="# changed\n")
    packages(root)
    assert len(uv.words) == 2


@pytest.mark.parametrize(
    ("locked_by", "said", "message"),
    [
        (
            "uv__lock",
            "The lockfile at `uv.lock` needs to be updated, but",
            "is out of date: its pyproject.toml",
        ),
        ("poetry__lock", "pyproject.toml changed significantly since", "is out of date: its pyproject.toml"),
        ("uv__lock", "error: something else", "cannot be used: error: something else"),
    ],
)
def test_a_lock_that_fails_is_refused(
    locked_by: str, said: str, message: str, root: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write(root, **{locked_by: "", "pyproject__toml": ""})
    FakeUv(CommandError(said), monkeypatch)
    with pytest.raises(ProjectError, match=message) as raised:
        packages(root)
    assert raised.value.hint.startswith(f"cd {root} && ")
    assert not list((root.parent / "cache/exports").glob("*.txt"))


LOCK = """
[[package]]
name = "shop"
metadata.requires-dist = [{ name = "celery", extras = ["redis"], specifier = ">=5.6" }]
"""
PROJECT = '[project]\nname = "shop"\ndependencies = ["celery[redis]>=5.6"]\n'


@pytest.mark.parametrize(("wanted", "fits"), [(">=5.6", True), (">=5.7", False)])
def test_a_lock_that_cannot_be_compared_here_is_taken_when_it_fits(
    wanted: str, fits: bool, root: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write(root, uv__lock=LOCK, pyproject__toml=PROJECT.replace(">=5.6", wanted))

    def uv(_: Tools, *words: str) -> str:
        if "--locked" in words:
            raise CommandError("error: Failed to fetch metadata of a wheel for another Python")
        assert "--frozen" in words
        return HASHED

    monkeypatch.setattr(Tools, "uv", uv)
    if fits:
        assert packages(root).lock == "celery==5.7.0 --hash=sha256:00\n"
    else:
        with pytest.raises(ProjectError, match=r"is out of date: its pyproject\.toml"):
            packages(root)


def test_what_is_built_carries_its_dependencies_itself(root: Path) -> None:
    write(root, pyproject__toml='[project]\nname = "a"\ndependencies = ["requests"]\n')
    assert packages(root).wanted == "requests\n"
    assert packages(root, is_built=True) == lock.Packages()


def test_two_locks_are_one_too_many(root: Path) -> None:
    write(root, uv__lock="", poetry__lock="", pyproject__toml=PROJECT)
    with pytest.raises(ProjectError, match="one of them is out of date"):
        packages(root)
