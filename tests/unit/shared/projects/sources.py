"""Small projects for tests: packages with code in them, and wheels that need no build."""

from __future__ import annotations

import subprocess
import zipfile
from dataclasses import dataclass
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.collection import COLLECTION
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.application import Application, sources


@dataclass
class Clone:
    """A git repository with the application `tasks`, in which git ignores `.env`."""

    path: Path

    @classmethod
    def at(cls, path: Path) -> Clone:
        made = cls(path)
        made.write({"tasks.py": "app = 0", ".gitignore": ".env\n"})
        made.git("init", "-qb", "main")
        return made

    def git(self, *words: str) -> str:
        argv = ["git", "-c", "user.name=t", "-c", "user.email=t@localhost", *words]
        return subprocess.run(argv, cwd=self.path, capture_output=True, text=True, check=True).stdout.strip()

    def write(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.path / name).parent.mkdir(parents=True, exist_ok=True)
            (self.path / name).write_text(text)

    def commit(self, code: str = "") -> str:
        self.write({"tasks.py": code} if code else {})
        self.git("add", "-A")
        self.git("commit", "-q", "--allow-empty", "-m", code or "nothing")
        return self.git("rev-parse", "HEAD")

    def clone(self, name: str, *options: str) -> Clone:
        self.git("clone", "-q", *options, f"file://{self.path}", str(self.path.with_name(name)))
        return Clone(self.path.with_name(name))

    def read(self, source: str = "", **more: object) -> Application:
        app = {"name": "", "label": "app", "source": source or str(self.path), "module": "tasks", **more}
        found = sources(app, {"stack_state_dir": str(self.path.with_name("state"))}, str, COLLECTION)
        assert not found.faults
        return found


def package(folder: Path, name: str, *needs: str, more: str = "") -> Path:
    """A folder with a package that can be built."""
    folder.mkdir(parents=True)
    listed = ", ".join(f'"{need}"' for need in needs)
    text = f'[project]\nname = "{name}"\nversion = "0.1"\ndependencies = [{listed}]\n{more}'
    (folder / "pyproject.toml").write_text(f'{text}[build-system]\nrequires = ["hatchling"]\n')
    (folder / f"{name}.py").write_text("x = 1\n")
    return folder


def wheel(folder: Path, name: str, version: str, *needs: str) -> Path:
    """A wheel with metadata."""
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / f"{name}-{version}-py3-none-any.whl"
    lines = [f"Name: {name}", f"Version: {version}", *(f"Requires-Dist: {need}" for need in needs)]
    with zipfile.ZipFile(path, "w") as zipped:
        zipped.writestr(f"{name}.py", "x = 1\n")
        zipped.writestr(f"{name}-{version}.dist-info/METADATA", "\n".join([*lines, ""]))
    return path


@pytest.fixture
def ann(tmp_path: Path) -> Clone:
    made = Clone.at(tmp_path / "ann")
    made.commit()
    return made
