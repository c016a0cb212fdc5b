"""Which release apt would bring in place of an installed broker."""

from __future__ import annotations

import subprocess
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.packages import managers, upgrades, versions
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.apt import Apt

STATUS = """\
Package: rabbitmq-server
Status: install ok installed
Version: {}

Package: erlang-base
Status: install ok installed
Version: 1:25.2.3+dfsg-1
"""
LIST = "Package: rabbitmq-server\nVersion: 4.0.5-6+deb13u2\n"
POLICY = """\
rabbitmq-server:
  Installed: 3.10.8-1.1
  Candidate: {}
  Version table:
     4.0.5-6+deb13u2 500
erlang-base:
  Installed: 1:25.2.3+dfsg-1
  Candidate: 1:27.3.4.1+dfsg-1
"""


@contextmanager
def apt_cache(path: Path, monkeypatch: pytest.MonkeyPatch, said: str) -> Iterator[Callable[[], bool]]:
    """Let `apt-cache` say this; gives whether it was asked."""
    asked: list[list[str]] = []

    def run(words: list[str], **options: Any) -> Any:
        asked.append(words)
        return type("Done", (), {"stdout": said})

    (path / "usr/bin").mkdir(parents=True)
    (path / "usr/bin/apt-get").touch()
    monkeypatch.setattr(subprocess, "run", run)
    yield lambda: bool(asked)


def host(path: Path, installed: str) -> None:
    for name, content in (("dpkg/status", STATUS.format(installed)), ("apt/lists/x_Packages", LIST)):
        (path / "var/lib" / name).parent.mkdir(parents=True, exist_ok=True)
        (path / "var/lib" / name).write_text(content)


NAMES = ["rabbitmq-server", "erlang-base"]


@pytest.mark.as_linux
def test_what_apt_prefers_to_an_installed_broker_is_its_candidate(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    host(tmp_path, "3.10.8-1.1")
    with apt_cache(tmp_path, monkeypatch, POLICY.format("4.0.5-6+deb13u2")):
        found = versions.versions(tmp_path, NAMES)
    assert found["rabbitmq-server"] == {"installed": "3.10.8-1.1", "candidate": "4.0.5-6+deb13u2"}
    assert found["erlang-base"] == {"installed": "1:25.2.3+dfsg-1", "candidate": "1:27.3.4.1+dfsg-1"}


def test_apt_is_not_asked_about_a_broker_of_the_newest_series(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    host(tmp_path, "4.0.5-6+deb13u1")
    with apt_cache(tmp_path, monkeypatch, POLICY.format("4.0.5-6+deb13u2")) as asked:
        assert versions.versions(tmp_path, NAMES)["rabbitmq-server"]["candidate"] == ""
        assert not asked()


def test_a_formula_that_conflicts_with_redis_is_looked_for(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(versions, "is_darwin", lambda: True)
    monkeypatch.setattr(versions.Cellar, "versions", lambda _: {"valkey": "9.1.2"})
    found = versions.versions(tmp_path, ["redis-server"])
    assert {name: one["installed"] for name, one in found.items()} == {"redis-server": "", "valkey": "9.1.2"}


class FakeManager(Apt):
    """A host with a broker, a Redis and something else, whose sources have these versions."""

    def installed(self) -> dict[str, str]:
        return {"rabbitmq-server": "4.0.5-6", "redis-server": "5:8.0.2-3", "vim": "9"}

    def newest(self, names: Sequence[str], aside: Path | None) -> dict[str, str]:
        self.asked = list(names), aside is not None
        return {"rabbitmq-server": "4.0.5-7", "redis-server": "5:8.0.2-2", "vim": "10"}


def test_an_upgrade_is_of_the_stacks_packages_and_never_back(monkeypatch: pytest.MonkeyPatch) -> None:
    manager = FakeManager()
    monkeypatch.setattr(managers, "for_host", lambda: manager)
    assert upgrades.upgrades(check=True) == {
        "rabbitmq-server": {"installed": "4.0.5-6", "candidate": "4.0.5-7"},
        "redis-server": {"installed": "5:8.0.2-3", "candidate": ""},
    }
    assert manager.asked == (["rabbitmq-server", "redis-server"], True)


@pytest.mark.as_linux
def test_of_several_versions_of_a_missing_broker_the_candidate_is_apts_and_not_the_highest(
    tmp_path, monkeypatch
):
    host(tmp_path, "")
    (tmp_path / "var/lib/dpkg/status").write_text("")
    (tmp_path / "var/lib/apt/lists/testing_Packages").write_text(
        "Package: rabbitmq-server\nVersion: 4.2.1-1\n"
    )
    with apt_cache(tmp_path, monkeypatch, POLICY.format("4.0.5-6+deb13u2")):
        assert versions.versions(tmp_path, NAMES)["rabbitmq-server"]["candidate"] == "4.0.5-6+deb13u2"
