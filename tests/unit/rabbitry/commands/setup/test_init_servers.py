"""`init --env` describes a project's servers, for git, and leaves the project's own machine as it is."""

from __future__ import annotations

import json
import re
import stat
import subprocess
import sys
from contextlib import nullcontext
from pathlib import Path

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.plugin_utils import guard
from ansible_collections.rabbitry.stack.plugins.plugin_utils.controller_files import controller_files
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan import projects

from rabbitry.ansible import playbooks
from rabbitry.ansible.inventory_files import require_secrets
from rabbitry.commands.servers.restore import on_new_controller
from rabbitry.commands.setup import init as verb
from rabbitry.commands.setup.init_servers import NOT_FOR_GIT
from rabbitry.errors import StackError
from rabbitry.installation import COLLECTIONS
from rabbitry.projects import sharing
from rabbitry.stack.environment import Environment
from rabbitry.stack.project_folder import SETTINGS
from tests.unit.shared.projects.user_machine import ENCRYPTED, Machine, here, in_git, servers, with_settings
from tests.unit.shared.stack.backups import written

__all__ = ["here"]


def group(environment: Environment) -> dict:
    return yaml.safe_load(environment.inventory.read_text())[environment.name]


def test_one_host_stays_on_loopback_and_this_machine_gets_no_stack(here: Machine) -> None:
    shop = here.project("shop")
    prod = servers(here, shop, "deploy@web1")
    assert (prod.state, prod.option, prod.project) == (shop / ".rabbitry/.state/prod", " --env prod", None)
    assert set(group(prod)["vars"]) == {"stack_project", "ansible_user"} and not here.own.exists()
    assert all(list(members["hosts"]) == ["web1"] for members in group(prod)["children"].values())


def test_further_hosts_are_workers_with_tls_and_their_own_logins(here: Machine, capsys) -> None:
    prod = group(servers(here, here.project("shop"), "a@web1:2222", "a@10.0.0.2,a@[fd00::3]:22"))
    assert prod["children"]["workers"]["hosts"] == {
        "web1": {"ansible_port": 2222},
        "10.0.0.2": None,
        "fd00::3": {"ansible_port": 22},
    }
    assert list(prod["children"]["backends"]["hosts"]) == ["web1"] and "firewall" in capsys.readouterr().out
    assert [prod["vars"].get(name) for name in ("ansible_user", "stack_tls", "stack_bind")] == [
        "a",
        "only",
        None,
    ]


def test_all_faults_come_before_anything_is_written(here: Machine) -> None:
    shop = here.project("shop")
    with pytest.raises(StackError) as refused:
        servers(here, shop, "a:secret@web1", "-oX", "web2:70000", "web3", "b@web3", env="settings")
    assert len(refused.value.faults) == 5 and "secret" not in str(refused.value.faults)
    assert not (shop / ".rabbitry").exists()


def test_a_second_init_changes_nothing_and_adds_no_host(here: Machine) -> None:
    shop = here.project("shop")
    prod = servers(here, shop, "web1")
    before = {path: path.read_bytes() for path in prod.root.iterdir()}
    servers(here, shop, "web1")
    with pytest.raises(StackError, match="exists already"):
        servers(here, shop, "web1", "web2")
    assert {path: path.read_bytes() for path in prod.root.iterdir()} == before


def test_environments_share_their_project_and_folders_of_one_name_do_not(here: Machine) -> None:
    one, two = here.project("one/app"), here.project("two/app")
    made = [servers(here, one, "a"), servers(here, one, "b", env="staging"), servers(here, two, "a")]
    first, second, other = (group(environment)["vars"]["stack_project"] for environment in made)
    host = json.dumps({"schema": 1, "env": "prod", "project": first})
    assert guard.judge_project(host, second, "a", "prod.yml") == guard.judge_project("", other, "a", "") == []
    assert all(guard.judge_project(host, project, "a", "prod.yml") for project in (other, ""))


def test_dev_reads_the_same_variables_afterwards(here: Machine) -> None:
    shop = here.project("shop", "web: gunicorn web:app\n")
    local = verb.joined_as_it_is(shop, lambda environment: None)
    with (shop / SETTINGS).open("a") as settings:
        settings.write("stack_beat_enabled: false\n")
    servers(here, shop, "web1")
    (as_it_is,), (released,) = (
        projects.settings(local.state, "shop", yaml.safe_load, names) for names in ([], ["shop"])
    )
    assert as_it_is.variables == {"stack_beat_enabled": False} and "stack_programs" in released.variables
    assert here.at(shop).state == local.state and here.at(shop).project.ports == {"8000": 8000}


def test_the_database_belongs_to_the_environment(here: Machine) -> None:
    shop = here.project("shop")
    (shop / ".env.example").write_text("DATABASE_URL=postgresql://db/shop\n")
    (shop / "requirements.txt").write_text("celery\npsycopg\n")
    with (shop / "tasks.py").open("a") as tasks:
        tasks.write('import os\nDATABASE = os.environ["DATABASE_URL"]\n')
    assert "stack_app_database_url" in group(servers(here, shop, "web1"))["vars"]
    assert "stack_app_database_url" not in yaml.safe_load((shop / SETTINGS).read_text())


def test_git_gets_earlier_settings_only_without_their_password(here: Machine) -> None:
    shop = here.project("shop")
    here.init(shop)
    clean = f"{NOT_FOR_GIT}\n{(shop / SETTINGS).read_text()}"
    (shop / SETTINGS).write_text(f"{clean}stack_app_database_url: postgresql://shop:hunter2@db/shop\n")
    prod = servers(here, shop, "web1")
    prod.prepare()
    prod.secrets.write_text("{}")
    assert in_git(shop) == [".gitignore", "prod.yml", "rabbitry.yml"] and not sharing.warnings(prod)
    (shop / SETTINGS).write_text(clean)
    servers(here, shop)
    assert in_git(shop)[-1] == "settings.yml" and NOT_FOR_GIT not in (shop / SETTINGS).read_text()
    with prod.inventory.open("a") as inventory:
        inventory.write("    ansible_become_password: hunter2\n")
    assert [note.hint.split()[2] for note in sharing.warnings(prod)] == [".rabbitry/prod.yml"]


def test_a_rule_of_the_project_that_hides_the_folder_is_named(here: Machine, capsys) -> None:
    shop = here.project("shop")
    (shop / ".gitignore").write_text("*.pyc\n.rabbitry/\n")
    in_git(shop)
    servers(here, shop, "web1")
    assert ".gitignore:2 keeps" in capsys.readouterr().out


def test_a_hint_names_the_file_in_which_the_variable_belongs(here: Machine) -> None:
    shop = here.project("shop")
    here.init(shop)
    prod, local = servers(here, shop, "web1"), here.at(shop)
    with prod.inventory.open("a") as inventory:
        inventory.write("    stack_prefetch: 1\n")

    def places(environment: Environment) -> list[str]:
        hints = (f"write `stack_{name}: 1` in your group_vars" for name in ("queues", "prefetch", "watch"))
        return [environment.with_option(hint).rpartition(" ")[2] for hint in hints]

    assert places(prod) == [str(SETTINGS), ".rabbitry/prod.yml", ".rabbitry/prod.yml"]
    assert places(local) == [str(SETTINGS), str(SETTINGS), f"{here.own}/inventory/group_vars/local.yml"]


def test_a_backup_has_the_files_by_their_paths_in_the_project(here: Machine) -> None:
    prod = servers(here, here.project("shop"), "web1")
    packed = json.loads(controller_files(str(prod.inventory), [], str(prod.state)))
    assert (packed["path"], packed["folder"]) == (".rabbitry/prod.yml", ".rabbitry")
    assert [file["path"] for file in packed["inventory"]] == ["prod.yml", "settings.yml", "rabbitry.yml"]


def test_a_backup_brings_them_back_into_a_folder_without_any(here: Machine, capsys) -> None:
    prod, other = servers(here, here.project("shop"), "web1"), here.project("other")
    (prod.state / "secrets").mkdir(parents=True)
    (prod.state / "secrets/app").write_text("password")
    packed = controller_files(str(prod.inventory), [], str(prod.state)).encode()
    backup = written(
        here.home / "backup", {"inventory.json": packed}, env="prod", inventory=".rabbitry/prod.yml"
    )
    here.monkeypatch.chdir(other)
    assert on_new_controller(source=str(backup), yes=True, root=other)
    restored = here.at(other, "prod")
    assert restored.inventory.read_text() == prod.inventory.read_text()
    assert (restored.state / "secrets/app").read_text() == "password"
    assert "rabbitry up --env prod" in capsys.readouterr().out.splitlines()[-2]


def test_encrypted_settings_stay_and_the_environment_is_written(here: Machine, capsys) -> None:
    shop = with_settings(here, ENCRYPTED)
    assert servers(here, shop, "deploy@web1").inventory.exists()
    assert (shop / SETTINGS).read_bytes() == ENCRYPTED and "encrypted" in capsys.readouterr().out


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_settings_in_another_encoding_are_completed_as_clean_ones(here: Machine, encoding: str) -> None:
    shop = with_settings(here, "stack_app_module: jos\xe9\r\n".encode(encoding))
    here.init(shop)
    text = (shop / SETTINGS).read_bytes().decode()
    assert text.startswith("stack_app_module: jos\xe9\n") and text.count("stack_app_module:") == 1
    assert "stack_app_source" in yaml.safe_load(text)


@pytest.mark.parametrize("content", [ENCRYPTED, "stack_user: ann\n".encode("utf-16-le"), b"# jos\xe9\n"])
def test_settings_that_cannot_be_read_are_not_written(here: Machine, content: bytes) -> None:
    shop = with_settings(here, content)
    with pytest.raises(StackError, match="stays as it is"):
        here.init(shop)
    assert (shop / SETTINGS).read_bytes() == content


def test_settings_behind_a_broken_link_are_not_written(here: Machine) -> None:
    shop = with_settings(here, b"")
    (shop / SETTINGS).unlink()
    (shop / SETTINGS).symlink_to(here.home / "elsewhere.yml")
    with pytest.raises(StackError, match="cannot be read"):
        servers(here, shop, "deploy@web1")
    assert not (here.home / "elsewhere.yml").exists()


@pytest.mark.parametrize("text", ["# stack_user: ask Ann first\n", "mail: &mail {host: mx}\n"])
def test_settings_without_a_variable_of_the_stack_keep_their_text(here: Machine, text: str) -> None:
    shop = with_settings(here, text.encode())
    here.init(shop)
    assert (shop / SETTINGS).read_text().startswith(text)


READS = "".join(f'os.environ["{name}"]\n' for name in ("DATABASE_URL", "STRIPE_KEY", "SHOP_ID", "REGION"))


def with_secrets(here):
    shop = here.project("shop")
    (shop / ".env.example").write_text("DATABASE_URL=postgresql://db/shop\nREGION=north\nSHOP_ID=yours\n")
    with (shop / "tasks.py").open("a") as tasks:
        tasks.write(f"import os\n{READS}")
    prod = servers(here, shop, "web1")
    return shop, prod, prod.root / "group_vars/prod.yml"


def test_who_fills_in_what_init_asks_for_commits_no_secret_and_gets_no_warning(here, capsys):
    shop, prod, secrets = with_secrets(here)
    # Where a line wraps depends on the length of the temporary folder's name.
    asked = re.findall(
        r"edit \S+/(\w+)\.yml: values for ((?:\w+, )*\w+)", " ".join(capsys.readouterr().out.split())
    )
    assert asked == [("settings", "REGION"), ("prod", "SHOP_ID, STRIPE_KEY")]
    for path, value in ((secrets, "a1b2c3d4e5f6a7b8c9"), (shop / SETTINGS, "south")):
        text = re.sub(r"# (\w+): \S+  #", rf"\1: {value}  #", path.read_text())
        path.write_text(text.replace("# stack_app_database_url", "stack_app_database_url"))
    servers(here, shop)
    assert "edit" not in capsys.readouterr().out and stat.S_IMODE(secrets.stat().st_mode) == 0o600
    assert in_git(shop) == [".gitignore", "prod.yml", "rabbitry.yml", "settings.yml"]
    assert not sharing.warnings(prod)
    given = {
        "rabbitry_settings": str(shop / SETTINGS),
        "rabbitry_settings_environment": yaml.safe_load((shop / SETTINGS).read_text())[
            "stack_app_environment"
        ],
        "stack_app_environment": {"OF_PROD": "1"},
        **yaml.safe_load(secrets.read_text()),
    }
    merged = projects.merged_environment(given)["stack_app_environment"]
    assert merged.keys() == {"DATABASE_URL", "STRIPE_KEY", "SHOP_ID", "REGION", "OF_PROD"}
    assert not projects.settings_faults(given) and projects.settings_faults(
        given | {"secret_environment": "A=b"}
    )


def test_git_takes_the_secrets_once_they_are_encrypted(here):
    shop, _, secrets = with_secrets(here)
    secrets.write_bytes(ENCRYPTED)
    servers(here, shop)
    assert in_git(shop).count("prod.yml") == 2


@pytest.mark.parametrize(
    ("playbook", "is_refused"),
    [
        *((name, True) for name in ("site", "deploy", "rebuild_prepare", "playbooks/steps/fit_to_earlier")),
        ("troubleshooting/rabbitmq/guest_remote/fix", True),
        *((name, False) for name in ("rollback", "down", "describe", "permissions", "node_recover")),
        ("troubleshooting/rabbitmq/drained/fix", False),
    ],
)
def test_nobody_applies_the_variables_of_a_clone_without_the_secrets(here, monkeypatch, playbook, is_refused):
    _, prod, secrets = with_secrets(here)
    monkeypatch.setattr(playbooks, "_play", lambda *_, **__: "played")
    assert playbooks.run(playbook, prod) == "played"
    secrets.unlink()
    assert playbooks.run(playbook, prod, check=True) == "played"
    with pytest.raises(StackError, match="this clone does not have") if is_refused else nullcontext():
        playbooks.run(playbook, prod)


def test_a_project_without_secrets_gets_no_file_for_them(here):
    prod = servers(here, here.project("shop"), "web1")
    require_secrets(prod)
    assert not (prod.root / "group_vars").exists()


@pytest.mark.ci
@pytest.mark.parametrize(("file", "indent"), [("prod.yml", 4), ("group_vars/prod.yml", 0)])
@pytest.mark.parametrize("path", ["deploy/prod.txt", "/srv/prod.txt"])
def test_a_relative_path_of_an_environment_begins_at_the_project(here, file, indent, path):
    shop = here.project("shop")
    prod = servers(here, shop, "web1")
    (prod.root / "group_vars").mkdir()
    with (prod.root / file).open("a") as variables:
        variables.write(f"{' ' * indent}stack_app_requirements: {path}\n")
    words = ["-i", prod.inventory, "-i", prod.root / "rabbitry.yml", "web1", "-m", "debug"]
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible"), *words, "-a", "var=rabbitry_plan.apps[0].requirements"],
        env={"ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS), "HOME": str(here.home), "LC_ALL": "C.UTF-8"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        check=False,
    )
    assert f'"{shop / path}"' in done.stdout.decode(), done.stderr
