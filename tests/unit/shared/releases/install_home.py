"""An application's home in which releases are installed, with a stand-in for the trial import."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import Imported
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installing import install


class Home:
    """A home with the environment `one`; `asked` are the (directory, python) of every import."""

    def __init__(self, root: Path) -> None:
        self.path = root / "home"
        self.root = root
        self.asked: list[tuple[str, str]] = []
        self.fails, self.development = False, []
        (self.path / "venvs/one/bin").mkdir(parents=True)
        (root / "app").mkdir()
        (root / "app/shop.py").write_text("")

    def converge(self, check: bool = False, **more: Any) -> dict[str, Any]:
        entries = archive.read(self.root / "app")
        given: dict[str, object] = {
            "owner": "celery_app",
            "home": str(self.path),
            "venv": f"{self.path}/venvs/one",
        }
        given |= {"keep": 3, "switch": True, "commands": [], "command_seconds": 30, "again": False}
        given |= {"queues": [], "pools": [], "programs": []}
        given |= {"beat": False, "before_servers": False, "keeps_backend": False}
        given |= {"data": "", "writable": [], "build_commands": [], "collectstatic": True}
        given |= {"public": [], "allow_development": ["*"]}
        given |= {
            "module": "shop",
            "user": "",
            "environment_file": "",
            "queues": [],
            "existing": "",
            "archive": None,
        }
        given |= {"digest": "" if more.get("existing") else archive.digest(entries), **more}
        answer = install.converge(given, check)
        if answer.get("needed"):
            packed = self.root / "archive"
            packed.write_bytes(archive.pack(entries))
            answer = install.converge({**given, "archive": str(packed)}, check)
        return answer

    def imported(self, module: str, path: Path, python: Path, *_: object) -> Imported:
        self.asked.append((str(path), str(python)))
        if self.fails:
            raise DeploymentError("no")
        return Imported(["shop.sell"], development=self.development)

    def leads(self, link: str) -> str:
        return str((self.path / link).readlink())


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Home:
    home = Home(tmp_path)
    monkeypatch.setattr(install, "import_check", home.imported)
    monkeypatch.setattr(install, "Ledger", lambda owner: Ledger(owner, tmp_path / "ledger"))
    return home
