"""Dependency groups and extras, in a plain pyproject.toml, a uv.lock of the real uv, and a pylock.toml."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import failure
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import requirements
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.programs import judge_packages
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import application, groups, lock
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.commands import Tools
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.error import CommandError, ProjectError
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.groups import Chosen, Part

PROJECT = """
[project]
name = "shop"
version = "1"
requires-python = ">=3.11"
dependencies = ["base"]
[project.optional-dependencies]
pg = ["driver"]
full = ["shop[pg]"]
[dependency-groups]
dev = ["checker", "gunicorn"]
web_server = ["gunicorn"]
prod = [{include-group = "web-server"}, "django-environ"]
"""
CHOICES = [
    (Chosen(), {"base"}),
    (Chosen(["Prod"]), {"base", "gunicorn", "django-environ"}),
    (Chosen(["dev"], ["full"]), {"base", "checker", "gunicorn", "driver"}),
]


@pytest.fixture
def tools(tmp_path: Path) -> Tools:
    variables = {"PATH": os.environ["PATH"], "UV_OFFLINE": "1", "UV_CACHE_DIR": str(tmp_path / "uv")}
    return Tools(tmp_path / "cache", environment={**variables, "UV_NO_CONFIG": "1"})


@pytest.fixture
def shop(tmp_path: Path) -> Path:
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/pyproject.toml").write_text(PROJECT)
    (tmp_path / "shop/shop.py").touch()
    return tmp_path / "shop"


def names(packages: lock.Packages) -> set[str]:
    return {line.name for line in requirements.lines(packages.lock or packages.wanted) if line.name}


def uv_lock(shop: Path, index: str) -> None:
    """The lock as uv writes it for PROJECT with this index."""
    text = """version = 1
revision = 3
requires-python = ">=3.11"
[[package]]
name = "shop"
version = "1"
source = { virtual = "." }
dependencies = [{ name = "base" }]
[package.optional-dependencies]
full = [{ name = "driver" }]
pg = [{ name = "driver" }]
[package.dev-dependencies]
dev = [{ name = "checker" }, { name = "gunicorn" }]
prod = [{ name = "django-environ" }, { name = "gunicorn" }]
web-server = [{ name = "gunicorn" }]
[package.metadata]
requires-dist = [
    { name = "base" },
    { name = "driver", marker = "extra == 'pg'" },
    { name = "shop", extras = ["pg"], marker = "extra == 'full'" },
]
provides-extras = ["pg", "full"]
[package.metadata.requires-dev]
dev = [{ name = "checker" }, { name = "gunicorn" }]
prod = [{ name = "django-environ" }, { name = "gunicorn" }]
web-server = [{ name = "gunicorn" }]
"""
    for name in ("base", "checker", "django-environ", "driver", "gunicorn"):
        file = f"{index}/{name.replace('-', '_')}-1-py3-none-any.whl"
        text += f'[[package]]\nname = "{name}"\nversion = "1"\nsource = {{ registry = "{index}" }}\n'
        text += f'wheels = [{{ url = "{file}", hash = "sha256:{"0" * 64}" }}]\n'
    (shop / "uv.lock").write_text(text)


@pytest.mark.parametrize("is_locked", [False, True])
@pytest.mark.parametrize(("chosen", "expected"), CHOICES)
def test_what_is_chosen_is_installed(shop, tools, is_locked, chosen, expected) -> None:
    if is_locked:
        uv_lock(shop, "https://one.invalid/simple")
    assert names(lock.of_project(shop, tools, False, chosen)) == expected


def test_a_project_may_have_only_groups(shop, tools) -> None:
    (shop / "pyproject.toml").write_text('[dependency-groups]\nmain = ["inflection>=0.5"]\n')
    assert lock.of_project(shop, tools, False, Chosen(["main"])).wanted == "inflection>=0.5\n"


def test_a_mirror_does_not_outdate_a_lock_and_a_new_package_of_a_group_does(shop, tools, monkeypatch) -> None:
    uv_lock(shop, "https://one.invalid/simple")
    mirrored = Tools(tools.cache, "https://two.invalid/simple", tools.environment)
    with monkeypatch.context() as patch:
        # So that uv alone decides.
        patch.setattr(lock, "_fits", lambda *_: False)
        assert names(lock.of_project(shop, mirrored, False)) == {"base"}
    (shop / "pyproject.toml").write_text(PROJECT + 'more = ["rates"]\n')
    with pytest.raises(ProjectError, match="out of date"):
        lock.of_project(shop, mirrored, False)


def test_hints_name_the_group_that_has_the_package(shop, tools, tmp_path) -> None:
    uv_lock(shop, "https://one.invalid/simple")
    found = lock.of_project(shop, tools, False)
    app = {"name": "", "venv": "", "programs": [{"name": "web", "command": "gunicorn shop"}]}
    (fault,) = judge_packages(app, found.lock, found.origin, found.offered)
    assert fault.message.endswith("which uv.lock lists only in the dependency group `web-server`")
    assert fault.hint.startswith("add `web-server` to `stack_app_groups`")
    for missing, start in {
        "environ": "add `prod` to `celery_app_groups`",
        "driver": "add `pg` to `celery_app_extras`",
        "base.gone": "add it",
        "checker": "add `dev` to `celery_app_groups`",
    }.items():
        assert groups.hint_for(missing, "add it", found.offered, found.origin).startswith(start)
    for module, package in {"yaml": "`pyyaml`", "site_config": "the package that provides it"}.items():
        failed = failure.diagnose(f"No module named '{module}'", tmp_path)
        hint = groups.hint_for(failed.module, failed.hint, found.offered, found.origin)
        assert hint.endswith(f"add {package} to the application's pyproject.toml, and update uv.lock")
    assert groups.hint_for("", "set the module", {}, "uv.lock") == "set the module"


def test_a_package_that_a_group_only_depends_on_is_offered_too() -> None:
    locked = [{"name": "gunicorn", "dependencies": {"Packaging": "*"}}]
    assert groups.offered({Part("groups", "web"): ["gunicorn"]}, Chosen(), locked)["packaging"].name == "web"


def resolved(shop: Path, tools: Tools, module: str = "shop", **more) -> application.Application:
    given = {"source": str(shop), "module": module, "requirements": "", "sample": shop}
    return application.resolve(application.Decisions(**given, **more), tools)


def test_an_unknown_group_is_refused_with_the_known_ones(shop, tools) -> None:
    (fault,) = resolved(shop, tools, chosen=Chosen(["server"])).faults
    assert fault.message == "`celery_app_groups` is `[server]`: the project has no dependency group `server`"
    assert fault.hint == "write one of dev, prod, web-server"


def test_a_project_that_cannot_be_built_is_told_how_it_is_copied(shop, tools, monkeypatch) -> None:
    def fail(*_):
        raise CommandError("it cannot be built: no folder", "uv build")

    (shop / "pyproject.toml").write_text(PROJECT + '[build-system]\nrequires = ["poetry-core"]\n')
    (shop / "service").mkdir()
    (shop / "service/jobs.py").touch()
    monkeypatch.setattr(application.wheel, "of_entries", fail)
    (fault,) = resolved(shop, tools, "jobs").faults
    assert fault.hint.endswith("write `celery_app_install: copy` and `celery_app_module: service.jobs`")


PYLOCK = """
lock-version = "1.0"
requires-python = ">=3.12"
extras = ["pg"]
dependency-groups = ["web"]
default-groups = ["default"]
[[packages]]
name = "shop"
directory = {path = ".", editable = true}
[[packages]]
name = "base"
version = "1"
marker = "'default' in dependency_groups"
index = "https://one.invalid/simple"
sdist = {url = "https://files.invalid/base-1.tar.gz", hashes = {sha256 = "aa"}}
wheels = [{url = "https://files.invalid/base-1-py3-none-any.whl", hashes = {sha256 = "bb", md5 = "cc"}}]
[[packages]]
name = "driver"
version = "2"
marker = "sys_platform != 'win32' and ('pg' in extras or 'web' in dependency_groups)"
index = "https://own.invalid/simple/"
wheels = [{url = "https://own.invalid/driver-2-py3-none-any.whl", hashes = {sha256 = "dd"}}]
[[packages]]
name = "rates"
vcs = {type = "git", url = "https://git.invalid/rates.git", commit-id = "ee"}
"""


@pytest.mark.parametrize("name", ["pylock.toml", "pylock.prod.toml"])
def test_a_pylock_is_installed_with_its_hashes_groups_and_indexes(shop, tools, name) -> None:
    (shop / name).write_text(PYLOCK)

    def read(chosen: Chosen) -> lock.Packages:
        if name == "pylock.toml":
            return lock.of_project(shop, tools, False, chosen)
        return lock.of_file(shop / name, tools, shop, False, chosen)

    plain = read(Chosen())
    assert plain.lock.splitlines() == [
        "base==1 --hash=sha256:bb --hash=sha256:aa",
        "rates @ git+https://git.invalid/rates.git@ee",
    ]
    assert (plain.python, plain.offered["driver"]) == (">=3.12", Part("groups", "web"))
    (shop / "uv.toml").write_text('[[index]]\nurl = "https://own.invalid/simple"\n')
    index, _, driver, _ = requirements.lines(read(Chosen(extras=["pg"])).lock)
    assert index.text == "--extra-index-url https://own.invalid/simple"
    assert driver.version == "2" and driver.marker.startswith(
        "sys_platform != 'win32' and (python_version >="
    )
