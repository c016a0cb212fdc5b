"""Which packages leave uv's cache when a new virtual environment is built."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import uv_cache


def environment(path, *packages, python="3.13"):
    for package in packages:
        folder = path / f"lib/python{python}/site-packages/{package}.dist-info"
        folder.mkdir(parents=True)
        (folder / ("direct_url.json" if package.startswith("shop") else "METADATA")).touch()


def outdated(root):
    return uv_cache.outdated(root / "old", root / "new")


def test_only_what_the_new_environment_lacks_leaves_the_cache(tmp_path):
    environment(tmp_path / "old", "celery-5.6.3", "pillow-11.0", "Old_Thing-1", "shop-0.1")
    environment(tmp_path / "new", "celery-5.6.3", "pillow-12.0", "shop-0.1")
    assert outdated(tmp_path) == ["old-thing", "pillow", "shop"]


def test_the_wheels_for_an_earlier_python_leave_it(tmp_path):
    environment(tmp_path / "old", "pillow-12.0", python="3.11")
    environment(tmp_path / "new", "pillow-12.0")
    assert outdated(tmp_path) == ["pillow"]


def test_nothing_leaves_a_cache_that_an_environment_links_to(tmp_path):
    environment(tmp_path / "old", "pillow-11.0")
    environment(tmp_path / "new", "pillow-12.0")
    (file,) = tmp_path.glob("new/**/METADATA")
    file.unlink()
    file.symlink_to(__file__)
    assert outdated(tmp_path) == []


@pytest.mark.parametrize(("user", "calls"), [("", [("cache", "clean", "--quiet", "pillow")]), ("dev", [])])
def test_the_cache_of_a_macs_user_is_left_alone(tmp_path, monkeypatch, user, calls):
    environment(tmp_path / "old", "pillow-11.0")
    ran = []
    monkeypatch.setattr(uv_cache.layout, "HERE", SimpleNamespace(user=user))
    monkeypatch.setattr(uv_cache, "replace", lambda program, **_: program)
    program = SimpleNamespace(environment={}, run=lambda *words: ran.append(words))
    uv_cache.prune(tmp_path / "old", tmp_path / "new", program)
    assert ran == calls
