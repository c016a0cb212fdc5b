"""A package that a project has from a place of its own never comes from the public index by its name."""

from __future__ import annotations

import tarfile
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import application, project_folder
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.commands import Tools

from tests.unit.shared.projects.sources import package, wheel

WORKSPACE = '[tool.uv.workspace]\nmembers = ["packages/*"]\n'
OWN = "[tool.uv.sources]\niniconfig = { workspace = true }\n"
PRIVATE = '[[tool.uv.index]]\nname = "own"\nurl = "https://own/simple"\n'
EXPLICIT = f"{PRIVATE}explicit = true\n"
INDEXED = '[tool.uv.sources]\niniconfig = { index = "own" }\n'
POETRY = '[tool.poetry.dependencies]\niniconfig = { version = "*", source = "own" }\n'


@pytest.fixture
def uv(monkeypatch: pytest.MonkeyPatch) -> None:
    """The real uv without a network, but for builds, which leave a wheel with no code."""
    real = Tools.uv

    def run(tools: Tools, *words: str) -> str:
        if words[0] != "build":
            return real(tools, "--offline", *words)
        folder = next(word.removeprefix("--out-dir=") for word in words if word.startswith("--out-dir="))
        wheel(Path(folder), next(Path(words[-1]).glob("*.py")).stem, "0.1")
        return ""

    monkeypatch.setattr(Tools, "uv", run)


@pytest.fixture
def app(tmp_path: Path, uv: None) -> Path:
    """A project `jobs` that needs `iniconfig`, of which it has a package itself."""
    package(tmp_path / "app", "jobs", "iniconfig", more='requires-python = ">=3.11"\n')
    package(tmp_path / "app/packages/iniconfig", "iniconfig", more='requires-python = ">=3.11"\n')
    return tmp_path / "app"


def say(app: Path, *tables: str) -> None:
    path = app / "pyproject.toml"
    path.write_text(path.read_text() + "".join(tables))


def resolve(app: Path, **more: str) -> application.Application:
    given = {"module": "jobs", "requirements": "", "source": str(app), **more}
    return application.resolve(application.Decisions(sample=app, **given), Tools(app.parent / "cache"))


@pytest.mark.parametrize("install", ["copy", "wheel"])
@pytest.mark.parametrize(
    ("tables", "command"),
    [
        ([WORKSPACE, OWN], "uv lock"),
        (['[tool.uv.sources]\niniconfig = { path = "packages/iniconfig" }\n'], "uv lock"),
        (['[tool.uv.sources]\nIni_Config = { git = "https://host/x" }\n'], ""),
        ([EXPLICIT, INDEXED], "uv lock"),
        ([POETRY], "poetry lock"),
    ],
)
def test_a_package_from_elsewhere_needs_a_lock(
    tables: list[str], command: str, install: str, app: Path
) -> None:
    say(app, *tables)
    found = resolve(app, install=install)
    if not command:
        # What the project does not ask for is of no account.
        assert found.faults == []
        return
    (fault,) = found.faults
    assert "its pyproject.toml sets a source for `iniconfig`, which needs a lock file" in fault.message
    assert fault.hint == f"cd {app} && {command}"


def test_requirements_that_name_it_alone_are_no_way_around(app: Path) -> None:
    say(app, WORKSPACE, OWN)
    (app / "requirements.txt").write_text("iniconfig\n")
    assert "sets a source for `iniconfig`" in resolve(app).faults[0].message
    assert (
        "sets a source for `iniconfig`"
        in resolve(app, requirements=f"{app}/requirements.txt").faults[0].message
    )
    (app / "requirements.txt").write_text("./packages/iniconfig\n")
    assert resolve(app).faults == []


@pytest.mark.parametrize("source", ["", "packages/web"])
def test_a_workspace_s_lock_has_its_packages_sent_along(source: str, app: Path) -> None:
    say(app, WORKSPACE, OWN)
    package(app / "packages/web", "web", "iniconfig", more=f'requires-python = ">=3.11"\n{OWN}')
    Tools(app.parent / "cache").uv("lock", f"--project={app}")
    found = resolve(app / source, module=Path(source).name or "jobs")
    assert found.faults == []
    ((name, path),) = found.packages.files.items()
    assert found.packages.lock == f"iniconfig @ file://${{RABBITRY_FILES}}/{name}\n"
    assert Path(path).name == "iniconfig-0.1-py3-none-any.whl"


def test_an_index_of_the_project_is_asked_before_the_public_one(app: Path) -> None:
    say(app, PRIVATE)
    assert resolve(app).packages.wanted == "--extra-index-url https://own/simple\niniconfig\n"
    # A wheel asks for its packages itself.
    assert resolve(app, install="wheel").packages.wanted == "--extra-index-url https://own/simple\n"


def test_a_lock_above_the_code_is_found(app: Path) -> None:
    (app / ".git").mkdir()
    (app / "src").mkdir()
    (app / "src/manage.py").write_text("")
    (app / "requirements.txt").write_text("humanize\n")
    assert resolve(app / "src", module="manage").packages.wanted == "humanize\n"
    (app / ".git").rmdir()
    # What is above the repository is somebody else's.
    assert resolve(app / "src", module="manage").packages.wanted == ""


def test_a_source_archive_has_no_lock_with_it(app: Path) -> None:
    say(app, WORKSPACE, OWN)
    path = app.parent / "jobs-0.1.tar.gz"
    with tarfile.open(path, "w:gz") as archive:
        for name in ("pyproject.toml", "jobs.py"):
            archive.add(app / name, f"jobs-0.1/{name}")
    assert "sets a source for `iniconfig`" in resolve(app, source=str(path)).faults[0].message


def test_an_index_in_the_project_is_pinned_by_its_files(app: Path) -> None:
    wheel(app / "own", "iniconfig", "0.1")
    say(app, EXPLICIT.replace("https://own/simple", "own") + 'format = "flat"\n', INDEXED)
    Tools(app.parent / "cache").uv("lock", f"--directory={app}")
    found = resolve(app).packages
    # The lock has no hash of it, and a stranger may have published the same version.
    assert "\niniconfig==0.1 --hash=sha256:" in found.lock
    assert [Path(path).parent for path in found.files.values()] == [app / "own"]


def test_an_index_for_one_package_goes_with_a_lock_alone(app: Path) -> None:
    say(app, EXPLICIT, INDEXED)
    place = project_folder.find(app)
    assert place.options(is_locked=False, own_index=False) == []
    assert [line.text for line in place.options(True, True)] == ["--extra-index-url https://own/simple"]
