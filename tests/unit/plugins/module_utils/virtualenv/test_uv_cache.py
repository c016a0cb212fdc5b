"""Which packages leave uv's cache when a virtual environment is removed."""

from __future__ import annotations

import shutil

from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import uv_cache


def environment(path, *packages, python="3.13"):
    for package in packages:
        folder = path / f"lib/python{python}/site-packages/{package}.dist-info"
        folder.mkdir(parents=True)
        (folder / ("direct_url.json" if package.startswith("shop") else "METADATA")).touch()


def unused_without(root, name):
    before = uv_cache.packages(root)
    shutil.rmtree(root / name)
    return uv_cache.unused(root, before)


def test_only_what_no_other_environment_has_leaves_the_cache(tmp_path):
    environment(tmp_path / "old", "celery-5.6.3", "pillow-11.0", "Old_Thing-1", "shop-0.1")
    environment(tmp_path / "new", "celery-5.6.3", "pillow-12.0", "shop-0.1")
    assert unused_without(tmp_path, "old") == ["old-thing", "pillow", "shop"]


def test_the_wheels_for_an_earlier_python_leave_it(tmp_path):
    environment(tmp_path / "old", "pillow-12.0", python="3.11")
    environment(tmp_path / "new", "pillow-12.0")
    assert unused_without(tmp_path, "old") == ["pillow"]


def test_nothing_leaves_a_cache_that_an_environment_links_to(tmp_path):
    environment(tmp_path / "old", "pillow-11.0")
    environment(tmp_path / "new", "pillow-12.0")
    (file,) = tmp_path.glob("new/**/METADATA")
    file.unlink()
    file.symlink_to(__file__)
    assert unused_without(tmp_path, "old") == []
