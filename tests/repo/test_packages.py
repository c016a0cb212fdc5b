"""The wheel and the collection: what is in them, built from a checkout in use, and how they run."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.support.repository import ROOT, files, load

pytestmark = pytest.mark.ci

STACK = "ansible_collections/rabbitry/stack"
INVENTORY = {f"inventory/group_vars/all/{name}.yml" for name in ("connection", "stack")}
# What a user of a checkout has in it and nobody else may get.
PRIVATE = "the-password-of-this-team"
OWN = (
    *(".state/local/secrets/app", ".state/local/in-use.json", "compose/.env", "dist/old.txt"),
    *("examples/website/app/.env", "examples/website/app/db.sqlite3"),
    *("inventory/shop.yml", "inventory/groups.yml", "inventory/host_vars/db1/vault.yml"),
    *("inventory/group_vars/shop.yml", "inventory/group_vars/local.yml", "inventory/group_vars/all.yml"),
    *(f"inventory/group_vars/all/{name}" for name in ("vault.yml", "common.yml", "staging.yml", "wide.yml")),
    *("inventory/group_vars/all/stack.yml.restored", "inventory/group_vars/all/connection.yml.orig"),
    "inventory/group_vars/all/connections.yml",
)


@pytest.fixture(scope="module")
def used(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A checkout that carries somebody's stack."""
    root = tmp_path_factory.mktemp("used")
    for path in files():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(ROOT / path, root / path, follow_symlinks=False)
    for name in OWN:
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(f"stack_app_password: {PRIVATE}\n")
    with (root / "inventory/local.yml").open("a") as stream:
        stream.write(f"    # {PRIVATE}\n")
    return root


def run(*words: str, folder: Path, **variables: str) -> subprocess.CompletedProcess[str]:
    environment = {**os.environ, **variables}
    return subprocess.run(
        words, cwd=folder, env=environment, capture_output=True, text=True, timeout=90, check=False
    )


def build(used: Path, target: str) -> Path:
    """What hatchling makes of the checkout."""
    command = [sys.executable, "-m", "hatchling", "build", "-t", target, "-d", str(used.parent / target)]
    done = run(*command, folder=used)
    assert done.returncode == 0, done.stderr
    (path,) = (used.parent / target).iterdir()
    return path


@pytest.fixture(scope="module")
def site(used: Path) -> Path:
    """A folder of Python's path that has nothing but what the wheel brings."""
    site = used.parent / "site"
    with zipfile.ZipFile(build(used, "wheel")) as wheel:
        wheel.extractall(site)
    return site


def unpacked(archive: Path, folder: Path) -> Path:
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-xf", archive, "-C", folder], check=True)
    return folder


def names(folder: Path) -> set[str]:
    return {str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file()}


def tops(found: set[str]) -> set[str]:
    return {name.partition("/")[0] for name in found}


def private(folder: Path) -> list[str]:
    needle = PRIVATE.encode()
    return sorted(name for name in names(folder) if needle in (folder / name).read_bytes())


def test_the_wheel_has_the_package_and_the_collection(site: Path) -> None:
    assert private(site) == []
    version = load("galaxy.yml")["version"]
    assert tops(names(site)) == {"rabbitry", "ansible_collections", f"rabbitry-{version}.dist-info"}
    collection = names(site / STACK)
    assert {name for name in collection if name.startswith("inventory/")} == {
        *INVENTORY,
        *(f"inventory/{name}.yml" for name in ("example", "cluster.example", "vault.example")),
        *("inventory/group_vars/example.yml", "inventory/group_vars/cluster.yml"),
    }
    assert not (site / "rabbitry" / "contributing").exists()
    assert {"pytest.ini", "conftest.py", "test_broker.py"} <= names(site / "rabbitry/smoke/checks")
    committed = {str(path) for path in files()}
    assert sorted(collection - committed) == []
    # All that the commands play, ask and show.
    parts = ("playbooks/", "plugins/", "troubleshooting/", "compose/images/")
    left_out = {name for name in committed - collection if name.startswith(parts)}
    assert sorted(name for name in left_out if not name.endswith("/break.yml")) == []


def test_the_source_archive_makes_the_same_wheel(used: Path, site: Path) -> None:
    (source,) = unpacked(build(used, "sdist"), used.parent / "source").iterdir()
    assert private(source) == []
    with zipfile.ZipFile(build(source, "wheel")) as wheel:
        assert {name for name in wheel.namelist() if not name.endswith("/")} == names(site)


@pytest.fixture(scope="module")
def found(used: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """What the collection's archive holds."""
    tmp_path = tmp_path_factory.mktemp("galaxy")
    galaxy = str(Path(sys.executable).with_name("ansible-galaxy"))
    done = run(galaxy, "collection", "build", "--output-path", str(tmp_path), str(used), folder=used)
    assert done.returncode == 0, done.stdout + done.stderr
    (archive,) = tmp_path.glob("rabbitry-stack-*.tar.gz")
    return unpacked(archive, tmp_path / "collection")


def test_the_collection_has_the_allowed_folders(found: Path) -> None:
    assert private(found) == []
    assert {name for name in names(found) if name.startswith("inventory/")} == INVENTORY
    folders = {"inventory", "meta", "playbooks", "plugins", "roles", "docs", "examples", "troubleshooting"}
    alone = {"CHANGELOG.md", "CONTRIBUTING.md", "FILES.json", "LICENSE", "MANIFEST.json", "README.md"}
    assert tops(names(found)) == folders | alone
    assert [name for name in names(found) if name.endswith("/break.yml")] == []


def test_the_links_of_the_collections_pages_lead_to_its_files(found: Path) -> None:
    pages = [found / "README.md", *found.glob("roles/*/README.md")]
    links = [
        (page, one) for page in pages for one in re.findall(r"\]\((?!https?:|#)([^)#]+)", page.read_text())
    ]
    assert len(links) > len(pages)
    assert [
        f"{page.relative_to(found)}: {one}" for page, one in links if not (page.parent / one).exists()
    ] == []


def test_the_collection_has_what_galaxy_asks_for(found: Path) -> None:
    assert json.loads((found / "MANIFEST.json").read_text())["collection_info"]["repository"]
    for role in (found / "roles").iterdir():
        assert yaml.safe_load((role / "meta/main.yml").read_text())["galaxy_info"]["description"], role.name
    # Ansible takes the documentation of an action from the module of that name. Users read the roles' tasks.
    tasks = "".join(path.read_text() for path in found.glob("roles/*/tasks/*.yml"))
    undocumented = names(found / "plugins/action") - names(found / "plugins/modules")
    assert [name for name in undocumented if f"rabbitry.stack.{name.removesuffix('.py')}:" in tasks] == []


@pytest.fixture
def team(site: Path, tmp_path: Path) -> Path:
    """A folder that `rabbitry init` has made."""
    done = rabbitry("init", site=site, folder=tmp_path)
    assert done.returncode == 0, done.stderr
    return tmp_path


def rabbitry(*words: str, site: Path, folder: Path) -> subprocess.CompletedProcess[str]:
    return run(sys.executable, "-m", "rabbitry", *words, folder=folder, PYTHONPATH=str(site))


def test_init_writes_a_folder_once(site: Path, team: Path) -> None:
    decisions = team / "inventory/group_vars/all/stack.yml"
    assert names(team) == {
        *(".gitignore", "inventory/rabbitry.yml", "inventory/local.yml"),
        "inventory/group_vars/all/stack.yml",
    }
    assert yaml.safe_load(decisions.read_text()) is None
    assert "`rabbitry up`" in (team / "inventory/local.yml").read_text()
    decisions.write_text("stack_user: shop\n")
    assert rabbitry("init", site=site, folder=team).returncode == 0
    assert decisions.read_text() == "stack_user: shop\n"


def test_a_clones_own_files_move_into_a_folder(site: Path, used: Path, tmp_path: Path) -> None:
    clone, team = tmp_path / "clone", tmp_path / "team"
    team.mkdir()
    for name in (".state", "inventory", "playbooks"):
        shutil.copytree(used / name, clone / name)
    (clone / ".state/local/secrets").chmod(0o700)
    (clone / ".state/local/secrets/app").chmod(0o600)
    decisions = clone / "inventory/group_vars/all/stack.yml"
    workers = "stack_workers:\n  - name: mails\n    queues: [mails]\n"
    changed = re.sub("(?m)^stack_bind: .*", "stack_bind: 10.0.0.5", decisions.read_text())
    decisions.write_text(re.sub(r"stack_workers:\n(  .*\n)+", workers, changed))
    done = rabbitry("init", "--from", str(clone), site=site, folder=team)
    assert done.returncode == 0, done.stderr
    own = {name for name in OWN if name.startswith((".state/", "inventory/"))}
    new = {
        ".gitignore",
        "inventory/rabbitry.yml",
        "inventory/local.yml",
        "inventory/group_vars/all/stack.yml",
    }
    assert names(team) == own | new
    assert (team / ".state/local/secrets/app").stat().st_mode & 0o777 == 0o600
    assert (team / ".state").stat().st_mode & 0o777 == 0o700
    text = (team / "inventory/group_vars/all/stack.yml").read_text()
    assert yaml.safe_load(text) == {
        "stack_bind": "10.0.0.5",
        "stack_workers": [{"name": "mails", "queues": ["mails"]}],
    }
    again = rabbitry("init", "--from", str(clone), site=site, folder=team)
    assert again.returncode == 1 and "exists already" in again.stderr


def test_hints_name_the_command_and_the_folder_is_found_from_below(site: Path, team: Path) -> None:
    below = team / "docs" / "stacks"
    below.mkdir(parents=True)
    done = rabbitry("status", site=site, folder=below)
    missing = team / ".state/local/stack.json"
    assert done.stderr == (
        f"error: there is no stack `local` yet: `{missing}` is missing\n\nhint: rabbitry up\n"
    )
    shown = rabbitry("logs", "--help", site=site, folder=below).stdout
    assert "rabbitry logs [SERVICE]" in shown and "./inv" not in shown
    unknown = rabbitry("status", "--env", "shop", site=site, folder=below)
    assert unknown.stderr.endswith("hint: rabbitry new app shop\n")
    elsewhere = rabbitry("status", site=site, folder=team.parent)
    assert elsewhere.stderr.endswith("hint: rabbitry init\n")


def test_help_opens_an_installed_page(site: Path, tmp_path: Path) -> None:
    shown = rabbitry("help", "docs/alerts.md", site=site, folder=tmp_path).stdout
    assert shown.startswith("Get alerts\n===") and "(`rabbitry help reference/checks.md`)" in shown


def test_help_searches_the_installed_pages(site: Path, tmp_path: Path) -> None:
    found = rabbitry("help", "concurrency", site=site, folder=tmp_path).stdout
    found += rabbitry("help", "celery_worker", site=site, folder=tmp_path).stdout
    for page in ("application.md", "roles/celery_worker/README.md", "celery/mixed_settings"):
        assert f"  rabbitry help {page}\n" in found


def test_a_folder_refuses_another_version(site: Path, team: Path) -> None:
    version = load("galaxy.yml")["version"]
    assert rabbitry("--version", site=site, folder=team).stdout == f"rabbitry {version}\n"
    mark = team / "inventory/rabbitry.yml"
    mark.write_text('plugin: rabbitry.stack.defaults\nrequires: ">=77.1,<78"\n')
    done = rabbitry("status", site=site, folder=team)
    assert done.returncode == 1
    assert f"works with Rabbitry >=77.1,<78, and this is {version}\n\nhint: " in done.stderr
    assert "pip install" in done.stderr
    said = inventory(site, team).stderr
    assert f"works with Rabbitry >=77.1,<78, and the installed collection is {version}" in said


def test_plain_invoke_has_the_commands_beside_a_teams_own_tasks(site: Path, team: Path) -> None:
    (team / "tasks.py").write_text("from rabbitry.tasks import smoke, up\n")
    (team / "docs").mkdir()
    command = [sys.executable, "-m", "invoke"]
    listed = run(*command, "--list", folder=team / "docs", PYTHONPATH=str(site)).stdout
    assert re.findall(r"^  (\w+)", listed, re.M) == ["smoke", "up"]
    done = run(*command, "smoke", folder=team / "docs", PYTHONPATH=str(site))
    assert done.returncode == 1 and done.stderr.endswith("hint: rabbitry up\n")


def inventory(site: Path, team: Path) -> subprocess.CompletedProcess[str]:
    """What plain Ansible reads in the folder."""
    command = [str(Path(sys.executable).with_name("ansible-inventory")), "-i", "inventory", "--list"]
    variables = {"ANSIBLE_COLLECTIONS_PATH": str(site), "ANSIBLE_HOME": str(team / ".state/.ansible")}
    return run(*command, folder=team, ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED="1", **variables)


def test_whatever_a_team_writes_wins_over_the_defaults(site: Path, team: Path) -> None:
    # From the weakest place: `vars` of all hosts, of a group above the stack's, then files of variables.
    places: dict[str, Any] = {
        "stack_amqp_port": 1001,
        "stack_redis_port": 1002,
        "stack_flower_port": 1003,
        "stack_vhost": "mine",
    }
    path = team / "inventory/local.yml"
    hosts = yaml.safe_load(path.read_text())
    hosts["all"]["vars"] = {"stack_amqp_port": 1001}
    hosts["all"]["children"]["local"]["vars"] = {"stack_redis_port": 1002}
    hosts["all"]["children"]["web"] = {"hosts": {"web1.example.org": None}}
    path.write_text(yaml.safe_dump(hosts))
    (team / "inventory/group_vars/all/stack.yml").write_text("stack_flower_port: 1003\n")
    (team / "inventory/group_vars/local.yml").write_text("stack_vhost: mine\n")
    done = inventory(site, team)
    assert done.returncode == 0, done.stderr
    found = json.loads(done.stdout)["_meta"]["hostvars"]
    assert {name: found["localhost"][name] for name in places} == places
    assert (
        found["localhost"]["stack_management_port"]
        == load(f"{ROOT}/inventory/group_vars/all/stack.yml")["stack_management_port"]
    )
    # A host of the team's that has no part in the stack has what the team gives to all, and nothing more.
    assert found["web1.example.org"] == {"stack_amqp_port": 1001, "stack_flower_port": 1003}
