"""The set whose settings fit is chosen by the Celery that an application will get."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import celery_series
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.commands import Tools
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.error import CommandError
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.lock import Packages
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_versions import fitting_set


class Index(Tools):
    """An index that offers these versions; `asked` is what uv was given."""

    def uv(self, *words: str, cwd: Path = Path("/")) -> str:
        asked = Path(words[-1]).read_text()
        (self.cache / "asked").write_text(asked)
        if "unknown" in asked:
            raise CommandError("No solution found")
        return "celery==5.5.3\nkombu==5.5.4\nshop==1.0\n"


@pytest.fixture
def index(tmp_path: Path) -> Index:
    return Index(tmp_path)


@pytest.mark.parametrize(
    ("packages", "package", "chosen"),
    [
        (Packages(lock="celery==5.4.0\n"), "", "5.6"),
        (Packages(wanted="celery==5.7.0\n"), "shop==1.0", "5.7"),
        (Packages(wanted="celery\n"), "", "5.7"),
        (Packages(wanted="celery<5.6\n"), "", "5.6"),
        (Packages(), "shop==1.0", "5.6"),
        (Packages(), "unknown==1.0", "5.7"),
    ],
)
def test_the_set_fits_what_is_pinned_or_resolved(
    packages: Packages, package: str, chosen: str, index: Index
) -> None:
    assert fitting_set(celery_series.versions(packages, package, index)) == chosen


def test_the_index_is_asked_once(index: Index) -> None:
    assert celery_series.versions(Packages(), "shop==1.0", index) == {"celery": "5.5.3", "kombu": "5.5.4"}
    (index.cache / "asked").unlink()
    assert celery_series.versions(Packages(), "shop==1.0", index) == {"celery": "5.5.3", "kombu": "5.5.4"}
    assert not (index.cache / "asked").exists()
