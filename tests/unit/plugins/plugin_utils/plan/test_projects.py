"""Projects that share a stack, in a real run of Ansible: what each gets, and whose files a run reads."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.projects import Project
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.projects import with_absolute_paths

from tests.unit.shared.playbooks.team_folder import run, shown, team

pytestmark = pytest.mark.ci

__all__ = ["team"]

APPS = """
shown:
  apps: "{{ rabbitry_plan.apps }}"
  roles: "{{ rabbitry_plan.by_app }}"
  kept: "{{ rabbitry_plan.kept }}"
"""
SETTINGS = """\
stack_app_source: "{{ project_folder }}"
stack_app_django_settings: site.settings
stack_app_database_url: postgresql://db.example.org/NAME
stack_app_environment:
  PIN: 0042
  DATABASE: "{{ stack_app_database_url | urlsplit('path') }}"
  REDIS_DB: "{{ stack_app_backend_url | urlsplit('path') }}"
  CACHE_DB: "{{ stack_app_redis_url | urlsplit('path') }}"
  KEY: "{{ stack_app_secret_key }}"
  RAW: !unsafe "{{ not a template }}"
stack_programs: [{name: web, command: gunicorn site.wsgi, port: 8000}]
stack_broker: rabbitmq
"""


def add(team: Path, name: str, db: int, *, is_installed: bool = True, **more: object) -> Project:
    project, state = Project(name, str(team / name), "settings.yml", db, **more), team / ".state/local"
    state.mkdir(parents=True, exist_ok=True)
    project.save(state)
    (team / name).mkdir()
    for path in (project.settings_file, *[project.copy(state)] * is_installed):
        path.write_text(SETTINGS.replace("NAME", name))
    return project


def planned(team: Path, current: str, variables: str = "") -> dict:
    found = shown(run(team, APPS + variables, f"--extra-vars=rabbitry_app={current}"))
    return {**found, "apps": {app["label"]: app for app in found["apps"]}}


def test_each_project_has_its_own_values_and_the_sample_gives_way(team: Path) -> None:
    add(team, "shop", 1)
    add(team, "blog", 3, is_installed=False, ports={"8000": 8100})
    add(team, "later", 2, is_installed=False)
    shutil.rmtree(team / "shop")
    plan = planned(team, "blog")
    assert list(plan["apps"]) == ["shop", "blog"] and plan["kept"] == ["shop"]
    for name, db, port in (("shop", 1, 8000), ("blog", 3, 8100)):
        app = plan["apps"][name]
        assert (app["vhost"], app["user"], app["source"]) == (name, name, str(team / name))
        assert (app["db"], app["flower_port"], app["programs"][0]["port"]) == (db, 5555 + db, port)
        assert plan["roles"][name]["celery_app"]["environment"] == {
            "PIN": "0042",
            "DATABASE": f"/{name}",
            "REDIS_DB": f"/{db}",
            "CACHE_DB": f"/{db + 8}",
            "KEY": app["secret_key"],
            "RAW": "{{ not a template }}",
        }
    assert plan["apps"]["shop"]["secret_key"] != plan["apps"]["blog"]["secret_key"]


def test_the_inventorys_own_application_stays_as_it_is(team: Path) -> None:
    own = "stack_app_source: /srv/office\nstack_app_environment: {REDIS: '{{ stack_app_backend_url }}'}\n"
    alone = planned(team, "app", own)
    (team / ".state/local/in-use.json").write_text(json.dumps({"app": "its password"}))
    add(team, "shop", 1, is_installed=False)
    shared = planned(team, "shop", own)
    assert list(shared["apps"]) == ["app", "shop"] and shared["kept"] == ["app"]
    assert (shared["apps"]["app"], shared["roles"]["app"]) == (alone["apps"]["app"], alone["roles"]["app"])


def test_containers_run_a_project_without_its_programs(team: Path) -> None:
    add(team, "shop", 1)
    assert planned(team, "shop", "stack_runs_on: compose\n")["apps"]["shop"]["programs"] == []


def test_all_mistakes_in_the_settings_are_named_with_their_file_and_block_no_other_project(
    team: Path,
) -> None:
    shop = add(team, "shop", 1)
    add(team, "blog", 2)
    shop.settings_file.write_text("stack_app_modul: x\nstack_redis_port: 7000\nstack_app_install: maybe\n")
    said = " ".join(run(team, APPS, "--extra-vars=rabbitry_app=shop").stdout.split())
    for words in ("did you mean `stack_app_module`", "`stack_redis_port` differs", "`stack_app_install` is"):
        assert words in said
    assert said.count(f"`{shop.settings_file}`:") >= 3
    assert planned(team, "blog")["apps"]["shop"]["django_settings"] == "site.settings"


def test_each_key_without_an_effect_is_named_with_its_line(team: Path) -> None:
    shop, blog = add(team, "shop", 1), add(team, "blog", 2)
    used = 'city: Ulm\nx-base: &base {A: "{{ city }}"}\nstack_app_environment: *base\n'
    ignored = (
        "REGION: north\nstack-queues: [a]\n# {{ REGION }}\nstack_app_extras: [a]\nstack_app_extras: []\n"
    )
    shop.settings_file.write_text(used + ignored)
    said = " ".join(run(team, APPS, "--extra-vars=rabbitry_app=shop").stdout.split())
    for words in (
        "`REGION` in line 4",
        "`stack-queues` in line 5",
        "mean `stack_queues`",
        "line 7 has no effect",
    ):
        assert words in said
    assert "`city`" not in said and "`x-base`" not in said
    # A key that an earlier version has let pass stops no other project, and a single value may be overruled.
    shop.copy(team / ".state/local").write_text(used + "REGION: north\n")
    blog.settings_file.write_text("stack_acknowledge: early\nstack_acknowledge: late\n")
    assert blog.name in planned(team, "blog")["apps"]


def test_projects_are_refused_on_other_hosts(team: Path) -> None:
    add(team, "shop", 1)
    said = " ".join(run(team, APPS, "--extra-vars=ansible_connection=ssh").stdout.split())
    assert "the project `shop` belongs to the stack on this machine" in said


def test_servers_only_takes_nothing_from_a_project_that_is_set_up(team: Path) -> None:
    add(team, "shop", 1)
    add(team, "blog", 2, is_installed=False)
    (team / ".state/local/in-use.json").write_text(json.dumps({"user/shop": "its password"}))
    options = ["--extra-vars=rabbitry_app=blog", '--extra-vars={"rabbitry_servers_only": true}']
    apps = {app["label"]: app for app in shown(run(team, APPS, *options))["apps"]}
    assert apps["shop"]["workers"] and apps["shop"]["programs"]
    assert not any(apps["blog"][key] for key in ("workers", "programs", "queues", "source"))
    assert (apps["blog"]["vhost"], apps["blog"]["db"]) == ("blog", 2)


def test_a_relative_path_begins_at_the_project() -> None:
    given = {
        "stack_app_source": "web",
        "stack_app_requirements": "../a.txt",
        "stack_backup": {"key": "b.key"},
    }
    assert with_absolute_paths(given, "/srv/shop") == {
        "stack_app_source": "/srv/shop/web",
        "stack_app_requirements": "/srv/a.txt",
        "stack_backup": {"key": "/srv/shop/b.key"},
    }


@pytest.mark.parametrize(
    "source",
    ["", "~/a", "/a", "{{ project_folder }}/a", "shop==1", "existing:/a", "git+https://a/b", "a@b:c", 1],
)
def test_what_is_no_relative_path_stays(source: object) -> None:
    given = {"stack_app_source": source, "stack_app_module": "shop", "stack_app_venv": "venv", "own": "a"}
    assert with_absolute_paths(given, "/srv/shop") == given
