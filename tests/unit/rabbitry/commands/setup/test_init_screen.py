"""For usual projects `init` prints one screen of decisions, and writes what Rabbitry's own checks accept."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from rabbitry.commands.setup import init as verb
from rabbitry.stack.project_folder import SETTINGS
from tests.projects.shipped import PROJECTS
from tests.unit.shared.projects.layouts import laid
from tests.unit.shared.projects.user_machine import here, in_git
from tests.unit.shared.stack.healthy_model import faults_of

__all__ = ["here"]

MOST_LINES = 24
SERVERS = {"env": "prod", "host": ["deploy@web1.example.org", "deploy@web2.example.org"]}
# Those of a project; `faults_of` begins with those of the sample.
DEFAULTS = {"stack_queues": [], "stack_bindings": [], "stack_workers": [{"name": "default"}]}
OF_THE_STACK = {
    "stack_app_redis_url": "redis://:pw@cache1:6379/3",
    "stack_app_database_url": "postgresql://shop:pw@db1/shop",
    "stack_app_secret_key": "key",
}


def initialised(here, name, **options):
    laid(folder := here.home / name, PROJECTS[name])
    here.monkeypatch.chdir(folder)
    verb.init(root=folder, **options)
    return folder


@pytest.mark.parametrize("options", [{}, SERVERS], ids=["local", "servers"])
@pytest.mark.parametrize("name", PROJECTS)
def test_the_screen_is_short(here, capsys, name, options):
    here.monkeypatch.setattr("sys.stdout.isatty", lambda: True)
    here.monkeypatch.setenv("COLUMNS", "120")
    initialised(here, name, **options)
    lines = capsys.readouterr().out.replace(str(here.home), "~").splitlines()
    assert len(lines) <= MOST_LINES and max(map(len, lines)) <= 120, "\n".join(lines)


@pytest.mark.parametrize("name", PROJECTS)
def test_what_is_written_passes_the_checks_and_goes_into_git(here, name):
    folder = initialised(here, name, **SERVERS)
    assert "settings.yml" in in_git(folder)
    # Also with the `#` removed from each command and program that `init` asks about.
    text = (folder / SETTINGS).read_text()
    for variant in (text, re.sub(r"(?m)^# (stack_\w+s:$|  - |    \w)|^(  )# (?=- |  \w)", r"\1\2", text)):
        assert yaml.safe_load(variant).keys() >= yaml.safe_load(text).keys()
        (folder / SETTINGS).write_text(variant)
        loader = DataLoader()
        variables = loader.load_from_file(str(folder / SETTINGS), trusted_as_template=True)
        values = Templar(loader, {**OF_THE_STACK, "project_folder": str(folder)}).template(variables)
        assert faults_of({**DEFAULTS, **values}) == []
        assert not re.search("watch_inbox|events|clock", str(values.get("stack_app_release_commands")))
        redis = {name for name in values.get("stack_app_environment", ()) if "REDIS" in name}
        assert redis in (set(), {"REDIS_HOST", "REDIS_PASSWORD", "REDIS_DB"})


@pytest.mark.parametrize("options", [{}, SERVERS], ids=["local", "servers"])
def test_a_module_that_only_the_settings_name_is_read(here, capsys, options):
    files = {"jobs.py": 'import os\napp = make(os.environ["TEA"])', str(SETTINGS): "stack_app_module: jobs\n"}
    laid(here.home / "shop", files)
    verb.init(root=here.home / "shop", **options)
    said = capsys.readouterr().out
    assert "TEA" in said and "no Celery application" not in said


@pytest.mark.parametrize(
    "text",
    [
        "# mine\rstack_acknowledge: late\rstack_app_environment:\r  A: b\r",
        "stack_acknowledge: late\x85stack_app_environment: {A: b}\n",
        "<<: {stack_acknowledge: late}\n? stack_app_environment\n: {A: b}\n",
    ],
)
def test_what_the_user_wrote_stays_and_what_it_overrules_is_said(here, capsys, text):
    laid(folder := here.home / "shop", {**PROJECTS["heroku"], str(SETTINGS): ""})
    (folder / SETTINGS).write_bytes(text.encode())
    verb.init(root=folder, **SERVERS)
    written = (folder / SETTINGS).read_text(encoding="utf-8")
    assert all(yaml.safe_load(written)[name] == value for name, value in yaml.safe_load(text).items())
    assert "#   REDIS_HOST:" in written and "you wrote stack_app_environment" in capsys.readouterr().out
