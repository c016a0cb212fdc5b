"""An application's home with a history of deployments, rollbacks and failures."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import history
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import History, Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.side_by_side import VersionedDirectory


class Home:
    """An application's home; letters name releases, the environment is `v` unless one follows a slash."""

    def __init__(self, root: Path) -> None:
        self.path, self.ledger = root / "home", Ledger("celery_app", root / "ledger")
        self.path.mkdir()

    @staticmethod
    def pair(name: str) -> Release:
        release, _, venv = name.partition("/")
        return Release(release, venv or "v")

    def build(self, pair: Release) -> None:
        for kind, digest in (("release", pair.release), ("venv", pair.venv)):
            with (shelf := VersionedDirectory(self.path, kind)).locked(self.ledger):
                shelf.path(digest).mkdir(exist_ok=True)
                shelf.complete(digest)

    def use(self, name: str, by: str = "deploy", run: str = "") -> History:
        self.build(self.pair(name))
        history.put(History(self.path), self.pair(name), self.ledger, by, run)
        return History(self.path)

    def fail(self, name: str) -> History:
        """Put a pair in use and take it back."""
        past = self.use(name)
        past.fail("no")
        assert past.current
        history.put(past, past.current.pair, self.ledger)
        return History(self.path)

    def told(self, *steps: str) -> History:
        """`A` deploys, `<A` rolls back to A, `!A` fails."""
        past = History(self.path)
        for step in steps:
            name = step.lstrip("<!")
            past = (
                self.fail(name)
                if step[0] == "!"
                else self.use(name, "rollback" if step[0] == "<" else "deploy")
            )
        return past
