"""A home whose releases are built by real imports and commands, as another account where tests are root."""

from __future__ import annotations

import grp
import os
import pwd
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.drift.differences import drift
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import writes
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.place import Placement
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive, import_check, transfer
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installing import in_use, install
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.permissions import trees_of
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import checksums

IS_ROOT = os.geteuid() == 0
# An interpreter that the account `nobody` can run.
PYTHON = "/usr/bin/python3" if IS_ROOT else sys.executable
as_root = pytest.mark.root("only root gives an application an account of its own")
# In place of trial.py, which needs Celery.
TRIAL = (
    Path(writes.__file__).read_text()
    + "\nimport json\nwatch_writes()\n__import__(sys.argv[1])\nprint(json.dumps({'writes': writes()}))\n"
)
HERE = "import os, pathlib\nHERE = pathlib.Path(__file__).parent\n"


class Host:
    def __init__(self, root: Path) -> None:
        self.root, self.app, self.home, self.data = root, root / "app", root / "home", root / "data"
        self.current, self.user = self.home / "current", "nobody" * IS_ROOT
        self.data.mkdir()
        os.chown(self.data, pwd.getpwnam("nobody").pw_uid if IS_ROOT else -1, -1)
        (root / "celery.env").write_text('GIVEN="yes"\n')

    def ships(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.app / name).parent.mkdir(parents=True, exist_ok=True)
            (self.app / name).write_text(text)

    def up(self, venv: str = "one", is_check: bool = False, **more: object) -> dict:
        if not (programs := self.home / f"venvs/{venv}/bin").exists():
            programs.mkdir(parents=True)
            (programs / "python").symlink_to(PYTHON)
        entries = archive.read(self.app)
        listed = checksums.manifest_of(entries, self.app, self.root / "cache")
        sent = transfer.missing(entries, listed, transfer.offer(self.home))
        (self.root / "archive").write_bytes(archive.pack(sent))
        given = {
            "owner": "celery_app", "home": str(self.home), "venv": f"{self.home}/venvs/{venv}", "keep": 2,
            "switch": True, "commands": [], "command_seconds": 30, "again": False, "queues": [], "pools": [],
            "programs": [], "module": "shop", "user": self.user, "existing": "", "data": str(self.data),
            "environment_file": str(self.root / "celery.env"), "archive": str(self.root / "archive"),
            "digest": checksums.digest(listed), "writable": [], "build_commands": [],
            "allow_development": ["*"], "collectstatic": True,
            "public": [], "beat": False, "before_servers": False, "keeps_backend": False,
        }  # fmt: skip
        return (in_use.try_in_use if more.get("kept") else install.converge)(given | more, is_check)

    def place(self, *, is_check: bool = False) -> Placement:
        """Apply the role's rules for releases and environments, as `up` does before it installs one."""
        tree = {
            "user": "root",
            "group": "root",
            "directory_mode": "0755",
            "file_mode": "0755",
            "guarded": False,
        }
        group = grp.getgrgid(pwd.getpwnam(self.user).pw_gid).gr_name
        closed = {"also": [f"root:{group}"], "directory_least": "0750", "file_least": "0640"}
        trees = [{**tree, **closed, "path": f"{self.home}/releases"}, {**tree, "path": f"{self.home}/venvs"}]
        placement = Placement(Ledger("celery_app", self.root / "ledger"), is_check, trees_of)
        lists = ("groups", "users", "directories", "files", "secret_files", "links", "absent")
        placement.all({**dict.fromkeys(lists, ()), "trees": trees})
        placement.ledger.save()
        return placement

    def runs(self, code: str) -> str:
        """What the application's account gets of some code in the release in use."""
        done = import_check.run_as(self.user, [PYTHON, "-c", code], self.current, 30)
        return (done.stdout + done.stderr).strip()

    def drifts(self) -> list[str]:
        entries = Ledger("celery_app", self.root / "ledger").entries
        return [why for entry in entries if entry["kind"] == "release" and (why := drift(entry))]


@contextmanager
def prepared_host(monkeypatch: pytest.MonkeyPatch) -> Iterator[Host]:
    def imported(module, release, python, user, file, *_):
        done = import_check.run(python, (TRIAL, module), release, user, file, 30)
        return import_check.read_result(done, module, release, user, file)

    mask = os.umask(0o022)
    with tempfile.TemporaryDirectory() as folder:
        Path(folder).chmod(0o755)
        monkeypatch.setattr(install, "import_check", imported)
        monkeypatch.setattr(in_use, "import_check", imported)
        monkeypatch.setattr(install, "Ledger", lambda owner: Ledger(owner, Path(folder, "ledger")))
        monkeypatch.setattr(install, "compile_bytecode", lambda *_: None)
        host = Host(Path(folder).resolve())
        host.ships({"shop.py": HERE})
        yield host
    os.umask(mask)


@pytest.fixture
def host(monkeypatch: pytest.MonkeyPatch) -> Iterator[Host]:
    with prepared_host(monkeypatch) as found:
        yield found
