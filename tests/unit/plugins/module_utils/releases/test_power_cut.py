"""Data is flushed before anything points to it, and what a power cut has emptied is made again."""

from __future__ import annotations

import os
from dataclasses import dataclass, field

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.records import ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.side_by_side import VersionedDirectory
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.store import Store
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import build
from ansible_collections.rabbitry.stack.plugins.plugin_utils import passwords


def test_a_file_is_flushed_before_its_name_and_a_release_before_its_note(tmp_path, monkeypatch):
    releases, steps = VersionedDirectory(tmp_path, "release"), []
    releases.path("a").mkdir(parents=True)

    def note(what):
        steps.append((what, releases.note("a") is not None))

    monkeypatch.setattr(files, "flush_filesystems", lambda *_: note("the release"))
    monkeypatch.setattr(files, "flush_descriptor", lambda one: note(files.type_in_words(os.fstat(one))))
    releases.complete("a")
    assert steps == [("the release", False), ("a file", False), ("a directory", True)]


def test_an_emptied_copy_is_asked_for_and_stored_again(tmp_path):
    store, name = Store(tmp_path), files.digest(b"code")
    store.folder.mkdir(parents=True)
    (store.folder / name).touch()
    assert not store.checksums()
    store.add(b"code")
    assert store.read(name) == b"code"


def test_an_emptied_original_is_not_put_back(tmp_path):
    name = ledger.Ledger("redis", tmp_path).keep(b"port 6379")
    assert ledger.original(name, tmp_path) == b"port 6379"
    (tmp_path / "originals" / name).write_bytes(b"")
    assert ledger.original(name, tmp_path) is None


def test_only_emptied_passwords_are_dropped(tmp_path):
    (tmp_path / "secrets").mkdir()
    (tmp_path / "secrets/app").touch()
    (tmp_path / "secrets/redis").write_text("x")
    passwords.drop_emptied(tmp_path)
    assert passwords.read_generated(tmp_path) == {"redis": "x"}


@pytest.mark.parametrize("name", ["hosts/one.crt", "next-ca.crt", "former-ca.crt"])
def test_a_certificate_that_was_given_up_is_not_taken_from_the_hosts(tmp_path, name):
    path = tmp_path / "secrets/certificates" / name
    path.parent.mkdir(parents=True)
    path.write_text("old")
    passwords.remember(tmp_path)
    path.write_text("")
    passwords.drop_emptied(tmp_path)
    assert not passwords.is_lacking(tmp_path)


@dataclass
class Uv:
    environment: dict = field(default_factory=dict)
    ran: list = field(default_factory=list)

    def run(self, *words):
        self.ran.append(words)


@pytest.mark.parametrize(("cached", "is_damaged"), [("code", False), ("x", False), ("", True), (None, True)])
def test_a_damaged_cache_is_left_out_and_cleaned(tmp_path, monkeypatch, cached, is_damaged):
    site, program = tmp_path / "venv/lib/python3.13/site-packages", Uv()

    def install(path, recipe, tool):
        if (text := "code" if tool.environment else cached) is None:
            raise DeploymentError("`uv pip sync` failed", "", ["The wheel is invalid"])
        (site / "roman-5.dist-info").mkdir(parents=True)
        (site / "roman-5.dist-info/RECORD").write_text("roman.py,,4\nroman-5.dist-info/METADATA,,\n")
        (site / "roman.py").write_text(text)

    monkeypatch.setattr(build, "_install", install)
    monkeypatch.setattr(build, "compile_bytecode", lambda _: None)
    build.fill(tmp_path / "venv", None, program)
    assert (site / "roman.py").read_text() == (cached or "code")
    assert program.ran == ([("cache", "clean", "--quiet", "roman")] if is_damaged else [])
