"""What an installed command prints names itself and files that are there."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace

import pytest

from rabbitry import installation, report
from rabbitry.errors import StackError

TEXTS = {
    "./inv up": "rabbitry up",
    "./inv backup && ./inv destroy": "rabbitry backup && rabbitry destroy",
    "sudo ./inv up": "sudo /home/me/.local/bin/rabbitry up",
    "less roles/redis/README.md": "less /site/roles/redis/README.md",
    "cp inventory/example.yml inventory/shop.yml": "cp /site/inventory/example.yml inventory/shop.yml",
    "less docs/alerts.md": "rabbitry help alerts.md",
    "less docs/mine.md": "less docs/mine.md",
    "/srv/rabbitry/./inv up": "/srv/rabbitry/./inv up",
    "$EDITOR /srv/inventory/example.yml": "$EDITOR /srv/inventory/example.yml",
}


@pytest.mark.parametrize("text", TEXTS)
def test_a_hint_is_for_the_command_that_runs(text: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(installation, "VENV", ".venv")
    assert installation.for_this_installation(text) == text
    monkeypatch.setattr(installation, "IS_INSTALLED", True)
    monkeypatch.setattr(installation.shutil, "which", lambda name: f"/home/me/.local/bin/{name}")
    assert installation.for_this_installation(text) == TEXTS[text].replace("/site", str(installation.PRODUCT))


VERSION, NEWER, OLDER = installation.version(), ">=77.1,<78", ">=0.1,<0.2"
URL = "https://git.example.org/rabbitry"
GIT = json.dumps({"url": URL, "vcs_info": {"vcs": "git", "commit_id": "0a1b"}})
CLONE = json.dumps({"url": "file:///srv/rabbitry", "dir_info": {}})
WHEEL = json.dumps({"url": f"file:///srv/rabbitry-{VERSION}-py3-none-any.whl", "archive_info": {}})


@pytest.mark.parametrize(
    ("origin", "wanted", "source"),
    [
        (GIT, NEWER, f"git+{URL}"),
        (GIT, f"=={VERSION}", f"git+{URL}@0a1b"),
        (GIT, OLDER, f"git+{URL}@COMMIT   # COMMIT is a commit that has Rabbitry {OLDER}"),
        (CLONE, NEWER, f"file:///srv/rabbitry   # first check out Rabbitry {NEWER} in that clone"),
        (CLONE, f"=={VERSION}", "file:///srv/rabbitry"),
        (WHEEL, NEWER, "file:///srv/rabbitry-77.1.0-py3-none-any.whl"),
        ("", NEWER, "'rabbitry>=77.1,<78'"),
    ],
)
def test_the_release_that_a_folder_asks_for_is_installed_from_where_this_one_came(
    origin: str, wanted: str, source: str, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(installation.sys, "prefix", str(tmp_path))
    (tmp_path / "uv-receipt.toml").touch()
    distribution = SimpleNamespace(read_text=lambda name: origin)
    monkeypatch.setattr(installation.metadata, "distribution", lambda name: distribution)
    assert installation.install_hint(wanted) == f"uv tool install --force {source}"


@pytest.mark.parametrize(("wanted", "is_newer"), [(">=0.1,<0.2", True), (">=77.1,<78", False)])
def test_who_has_a_newer_release_is_told_how_the_team_moves_to_it(
    wanted: str, is_newer: bool, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(installation, "IS_INSTALLED", True)
    mark = tmp_path / installation.MARK
    mark.parent.mkdir()
    mark.write_text(f'requires: "{wanted}"\n')
    with pytest.raises(StackError) as caught:
        installation.check_version(tmp_path)
    assert (f"include {installation.version()} in `requires`" in caught.value.hint) == is_newer


@pytest.mark.parametrize(
    ("typed", "text", "printed"),
    [
        ("", "./inv up", "./inv up"),
        ("invoke", "./inv up && ./inv smoke", "invoke up && invoke smoke"),
        ("invoke", "sudo ./inv up", "sudo ./inv up"),
        ("invoke", "./inv --help", "./inv --help"),
        ("rabbitry", "./inv --help", "rabbitry --help"),
    ],
)
def test_a_hint_has_the_typed_program_and_a_file_does_not(typed, text, printed, monkeypatch):
    monkeypatch.setattr(installation, "TYPED", typed)
    assert (report.completed(text), installation.for_this_installation(text)) == (printed, text)
