"""What `--source` may be, and what an inventory says of it."""

from __future__ import annotations

from pathlib import Path

import pytest

from rabbitry.controller import programs
from rabbitry.detect.project import read_project
from rabbitry.detect.yaml_text import scalar
from rabbitry.errors import StackError
from rabbitry.new import source
from rabbitry.new.source import read
from tests.unit.shared.projects.layouts import DJANGO, FLASK, SETTINGS_BY_PLACE, laid, moved

BELOW = {name: text for name, text in moved(DJANGO, "src").items() if name != "src/requirements.txt"}
BUILT = {"pyproject.toml": '[project]\ndependencies = ["celery"]\n[build-system]\n'}


def test_a_folder_is_named_so_that_it_is_found_from_anywhere(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    laid(tmp_path / "mill", DJANGO)
    (tmp_path / "current").symlink_to("mill")
    (tmp_path / "here").mkdir()
    monkeypatch.chdir(tmp_path / "here")
    monkeypatch.setenv("HOME", str(tmp_path))
    for given in ("../current", "~/current", f"{tmp_path}/here/../current/"):
        assert read(given)[0] == f"{tmp_path}/current"


@pytest.mark.parametrize(
    "given",
    [
        "git+https://example.org/me/shop.git@main",
        "git+ssh://git@example.org/shop",
        "existing:/srv/shop",
    ],
)
def test_what_is_elsewhere_stays_as_it_was_given(given: str) -> None:
    assert read(given) == source.Source(given)


@pytest.mark.parametrize("given", ["shop==1.4.2", "shop[x]>=1,<2"])
def test_a_package_of_the_index_is_looked_into(given: str, monkeypatch: pytest.MonkeyPatch, capsys) -> None:
    def install(words: list[str], **_: object) -> programs.Answer:
        laid(Path(words[-2].partition("=")[2]), DJANGO)
        return programs.Answer(0, "", "")

    monkeypatch.setattr(programs, "run", install)
    place, project, _ = read(given)
    assert place == given and project and str(project.source) == given
    assert project.modules and project.django_settings
    monkeypatch.setattr(programs, "run", lambda *_, **__: programs.Answer(1, "", "no such package"))
    assert read(given) == source.Source(given)
    assert "cannot be fetched here: no such package" in capsys.readouterr().err


def test_a_wheel_is_named_by_its_whole_path(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(source, "packaged", source.Source)
    (tmp_path / "shop-1-py3-none-any.whl").touch()
    monkeypatch.chdir(tmp_path)
    assert read("shop-1-py3-none-any.whl") == source.Source(f"{tmp_path}/shop-1-py3-none-any.whl")


@pytest.mark.parametrize(
    ("given", "message", "hint"),
    [
        ("/nowhere/shop", "`--source /nowhere/shop`: there is no folder `/nowhere/shop`", "ls /nowhere"),
        (
            "https://me:secret@example.org/shop",
            "`--source https://***@example.org/shop` is not a folder, and only git URLs are supported",
            "./inv new app shop --source git+https://***@example.org/shop",
        ),
        (
            "git@example.org:me/shop.git",
            "`--source git@example.org:me/shop.git` is not a folder, and only git URLs are supported",
            "./inv new app shop --source git+ssh://git@example.org/me/shop.git",
        ),
    ],
)
def test_what_is_not_there_is_refused(given: str, message: str, hint: str) -> None:
    with pytest.raises(StackError) as caught:
        read(given)
    assert (caught.value.message, caught.value.hint) == (message, hint)


@pytest.mark.parametrize(
    ("given", "source", "settings", "path", "named"),
    [
        (DJANGO, "", "mill.settings", "", None),
        (SETTINGS_BY_PLACE, "", "config.settings.production", "", "requirements/production.txt"),
        (FLASK, "", "", "", None),
        ({name.replace("src/", "lib/"): text for name, text in FLASK.items()}, "", "", "lib", None),
        # A package that is called like an installed one is no reason to import it from there.
        ({**DJANGO, "mill/views/celery/__init__.py": ""}, "", "mill.settings", "", None),
        (moved(DJANGO, "backend"), "backend", "mill.settings", "", None),
        # Below `src` modules are found, whether the project is installed or copied.
        ({**BELOW, **BUILT}, "", "mill.settings", "", None),
        ({**BELOW, "uv.lock": ""}, "", "mill.settings", "", None),
        ({**BELOW, "uv.lock": "", ".git/HEAD": ""}, "src", "mill.settings", "", None),
    ],
)
def test_a_project_is_deployed_from_where_its_modules_are_found(
    tmp_path: Path, given: dict[str, str], source: str, settings: str, path: str, named: str | None
) -> None:
    laid(tmp_path, given)
    found = read_project(tmp_path)
    texts = [one.text if one else "" for one in (found.django_settings, found.path)]
    assert (found.source, *texts) == (tmp_path / source, settings, path)
    assert found.requirements == (tmp_path / named if named else None)


@pytest.mark.parametrize("is_repository", [True, False])
def test_requirements_above_the_source_are_found_within_a_repository_alone(
    tmp_path: Path, is_repository: bool
) -> None:
    given = moved(DJANGO, "backend")
    given["requirements.txt"] = given.pop("backend/requirements.txt")
    laid(tmp_path, given)
    if is_repository:
        (tmp_path / ".git").mkdir()
    assert read_project(tmp_path).requirements == (None if is_repository else tmp_path / "requirements.txt")


@pytest.mark.parametrize(
    "text", ["/srv/my shop", "/srv/a: b", "yes", "shop #1", "/srv/ü\"'", "12", "a:b", "a:"]
)
def test_yaml_reads_back_what_was_written(text: str) -> None:
    import yaml

    assert yaml.safe_load(f"key: {scalar(text)}") == {"key": text}
