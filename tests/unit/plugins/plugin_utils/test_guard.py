"""A host says whose stack it has, and runs that would do the wrong thing or nothing are refused."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout
from ansible_collections.rabbitry.stack.plugins.module_utils.records import ledger, seal
from ansible_collections.rabbitry.stack.plugins.plugin_utils import guard

from tests.support.repository import ROOT

LAYOUTS = [layout.LINUX, *(layout.darwin(prefix, "me", "staff", "") for prefix in layout.PREFIXES.values())]


def ledger_in(root: Path, state: str = layout.LINUX.state) -> Path:
    path = root / state[1:] / "ledger"
    path.mkdir(parents=True)
    return path


def asked(root: Path) -> str:
    done = subprocess.run(["sh", "-c", f'{guard.command()} sh "$0"', root], capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (0, "")
    return guard.environment_in(done.stdout)


@pytest.mark.parametrize("state", [one.state for one in LAYOUTS])
def test_the_seal_of_any_release_names_the_environment(tmp_path: Path, state: str) -> None:
    assert asked(tmp_path) == ""
    place = ledger_in(tmp_path, state)
    assert asked(tmp_path) == ""  # as after a role alone
    seal.seal('pröd "1"', "digest", place)
    assert asked(tmp_path) == 'pröd "1"'
    ledger.unseal(place)
    assert asked(tmp_path) == 'pröd "1"'


def test_a_first_run_that_did_not_end_has_named_it_for_everybody(tmp_path: Path) -> None:
    place = ledger_in(tmp_path)
    seal.claim("prod", place)
    assert asked(tmp_path) == "prod"
    assert seal.name_file(place).stat().st_mode & 0o777 == 0o644


def test_a_name_that_an_earlier_release_has_left_behind_does_not_count(tmp_path: Path) -> None:
    place = ledger_in(tmp_path)
    seal.claim("old", place)
    place.rmdir()
    assert asked(tmp_path) == ""
    seal.seal("new", "digest", ledger_in(tmp_path))
    assert asked(tmp_path) == "new"


@pytest.mark.parametrize(
    ("typed", "hint"),
    [
        ("./inv down --env staging", "./inv down --env prod "),
        ("./inv destroy --yes", "./inv destroy --env prod "),
        ("./inv up", "./inv destroy --env prod "),
        ("", "./inv destroy --env prod "),
    ],
)
def test_the_hint_names_the_hosts_environment_and_never_skips_a_question(typed: str, hint: str) -> None:
    (fault,) = guard.judge_environment("prod", "staging", "web1", typed)
    assert fault.message == "host web1 has the stack of the environment `prod`, not of `staging`"
    assert fault.hint.startswith(hint) and "--yes" not in fault.hint


@pytest.mark.parametrize("found", ["", "staging"])
def test_an_empty_host_and_the_own_stack_pass(found: str) -> None:
    assert guard.judge_environment(found, "staging", "web1") == []


@pytest.mark.parametrize("state", [".state/prod", "keys/prod"])
def test_git_takes_nothing_of_the_state_and_all_else(tmp_path: Path, state: str) -> None:
    guard.prepare_state(tmp_path / state)
    for name in (f"{state}/password", "keys/README"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    line = "git init -q . && git add -A && git ls-files"
    assert subprocess.check_output(["sh", "-c", line], cwd=tmp_path, text=True) == "keys/README\n"
    assert (tmp_path / state).stat().st_mode & 0o777 == 0o700


OWN = [
    {"ansible.builtin.import_playbook": "rabbitry.stack.broker", "tags": ["celery"]},
    {"hosts": "all", "gather_facts": False, "tasks": [{"debug": {"msg": "nginx ran"}, "tags": ["nginx"]}]},
]


@pytest.mark.parametrize(
    ("words", "code", "said"),
    [
        (["rabbitry.stack.broker", "--tags", "redis"], 2, "has no tags, so `redis` selects no part"),
        (
            [f"{ROOT}/playbooks/broker.yml", "--skip-tags", "redis"],
            2,
            "has no tags, so `redis` selects no part",
        ),
        (["rabbitry.stack.broker"], 2, "`broker` is a part of `site`"),
        (["own.yml", "--tags", "nginx"], 0, "nginx ran"),
    ],
)
@pytest.mark.ci
def test_a_run_does_what_it_names_or_fails(tmp_path: Path, words: list[str], code: int, said: str) -> None:
    # Without `validate` the playbook `broker` has no host, so this machine stays as it is in any case.
    host = {"localhost": {"ansible_connection": "local", "ansible_become": False}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"brokers": {"hosts": host}}))
    (tmp_path / "rabbitry.yml").write_text("plugin: rabbitry.stack.defaults\n")
    (tmp_path / "own.yml").write_text(yaml.safe_dump(OWN))
    variables = {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".ansible/collections"), "HOME": str(tmp_path)}
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts.yml", "-i", "rabbitry.yml", *words],
        env={"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", **variables},
        cwd=tmp_path,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == code and said in done.stdout, done.stdout + done.stderr
    assert "[WARNING]" not in done.stderr
