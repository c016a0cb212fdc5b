"""What the command `lint` gives to each linter, and what it says of them."""

from __future__ import annotations

from pathlib import Path

import pytest

from rabbitry.contributing import lint

FILES = {
    ".github/workflows/ci.yml": "",
    "README.md": "",
    "inv": "#!/bin/sh\n",
    "playbooks/site.yml": "",
    "plugins/module_utils/host/files.py": "",
    "plugins/modules/place.py": "#!/usr/bin/python\n",
    "roles/redis/README.md": "",
    "roles/redis/tasks/main.yml": "",
}


@pytest.fixture
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A folder that is no repository of git, for which the command works."""
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    monkeypatch.setattr(lint, "ROOT", tmp_path)
    return tmp_path


def test_each_linter_is_given_the_files_that_are_its_own(root: Path) -> None:
    found = lint.commands(root, list(FILES))
    assert found["shellcheck"] == ["shellcheck", "inv"]
    assert found["yamllint"][-2:] == ["playbooks/site.yml", "roles/redis/tasks/main.yml"]
    assert found["actionlint"] == ["actionlint", ".github/workflows/ci.yml"]
    assert found["ansible-lint"][4:6] == ["roles/redis", "plugins/modules/place.py"]
    assert found["ansible-lint"][-1] == "playbooks/site.yml"


def test_a_missing_actionlint_is_named(root, monkeypatch, capsys) -> None:
    monkeypatch.setattr(lint, "commands", lambda *_: {"actionlint": ["actionlint"]})
    monkeypatch.setattr(lint.programs, "tools", lambda: {"PATH": str(root)})
    monkeypatch.setattr(lint, "all_files", lambda _: [])
    monkeypatch.setenv("PATH", str(root))
    assert lint.lint(all=True) == 0
    assert "- actionlint    left out: install actionlint, or micromamba" in capsys.readouterr().out


def test_a_linter_without_a_changed_file_does_not_run(root: Path) -> None:
    found = lint.commands(root, ["README.md"])
    running = [name for name, argv in found.items() if argv]
    assert running == ["ruff check", "ruff format", "mypy", "mypy, macOS"]


def test_it_says_how_many_files_are_looked_at(
    root: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    for names in (["inv"], ["inv", "README.md"]):
        monkeypatch.setattr(lint, "changed_files", lambda _, names=names: names)
        assert lint.files(root, whole=False) == names
    said = "; ruff and mypy look at all\n"
    assert capsys.readouterr().out == f"1 changed file{said}2 changed files{said}"


def test_all_that_linters_say_is_reported_and_one_complaint_fails(
    root: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    linters = {"quiet": ["true"], "idle": [], "loud": ["sh", "-c", "echo one; echo two >&2; exit 3"]}
    monkeypatch.setattr(lint, "commands", lambda *_: linters)
    assert lint.lint() == 1
    first, *lines = capsys.readouterr().out.splitlines()
    assert first.startswith("All files, because git cannot list the changed ones: ")
    assert [line.split()[:2] for line in lines[:2]] == [["+", "quiet"], ["=", "idle"]]
    assert lines[2:4] == ["one", "two"]
    assert lines[4].startswith("x loud ")
    assert lines[5] == "1 of 3 linters complain: loud"
    del linters["loud"]
    assert lint.lint(all=True) == 0
    assert capsys.readouterr().out.startswith("All files\n+ quiet")
