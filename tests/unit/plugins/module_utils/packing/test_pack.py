"""Packed modules run in another Python, which has none of our files."""

from __future__ import annotations

import json
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils import in_application, version
from ansible_collections.rabbitry.stack.plugins.module_utils.backup import listing
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import logs
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import trial
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError, Unexpected
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import call, pack
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model import Stack

from tests.support.repository import ROOT
from tests.unit.shared.hosts.packed_calls import in_child
from tests.unit.shared.stack.stack_document import document

# Its modules have names that ours have too.
SHOP = """
import sys
import settings, trial, packing
from celery import Celery
assert settings.OWN and trial.OWN and packing.OWN
assert not [one for one in sys.path if "module_utils" in one]
app = Celery("shop")
@app.task(name="shop.pay")
def pay(): pass
"""


def test_a_package_has_what_its_modules_import_and_no_more() -> None:
    found = pack.sources("virtualenv.install")
    assert {"virtualenv.install", "virtualenv.uv", "releases.error", "messages.errors"} <= found.keys()
    assert not [name for name in found if name.startswith(("watch", "evidence", "rabbitmq"))]


def test_a_program_hides_no_module_of_an_application_and_leaves_no_file(tmp_path: Path) -> None:
    (tmp_path / "shop.py").write_text(SHOP)
    for name in ("settings", "trial", "packing"):
        (tmp_path / f"{name}.py").write_text("OWN = True")
    before = set(tmp_path.iterdir())
    words = [sys.executable, "-B", "-c", *pack.program(trial), "shop"]
    done = subprocess.run(words, cwd=tmp_path, env={}, capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout.splitlines()[-1])["tasks"] == ["shop.pay"]
    assert set(tmp_path.iterdir()) == before


def test_each_program_for_applications_fits_into_one_word_of_a_command() -> None:
    names = [path.stem for path in Path(in_application.__path__[0]).glob("[!_]*.py")]
    assert len(pack.package(*(f"in_application.{name}" for name in names))) < 128 * 1024


def test_a_script_needs_no_other_file(tmp_path: Path) -> None:
    (tmp_path / "script").write_text(pack.script("backup.folder"))
    (tmp_path / "data").mkdir()
    (tmp_path / "data" / "file").write_text("")
    words = [sys.executable, "-IS", "script", "digests", str(tmp_path / "data")]
    done = subprocess.run(words, cwd=tmp_path, capture_output=True, check=True)
    assert list(json.loads(done.stdout)) == ["file"]


def test_a_call_returns_the_result_and_takes_paths_and_dataclasses(tmp_path: Path) -> None:
    (tmp_path / listing.TAKEN).write_text("one\n")
    assert in_child(listing.copied_backups, folder=tmp_path) == ["one"]
    mac = layout.darwin("/opt/homebrew", "anna", "staff", "/Users/anna")
    assert in_child(layout.user_here, name="root", here=mac) == "anna"
    assert in_child(layout.of, system="Linux")["home"] == "/opt/rabbitry"


def test_a_call_raises_the_error_of_its_function() -> None:
    with pytest.raises(HintedError, match="`runit` is not a supervisor") as caught:
        in_child(supervisor.control, kind="runit")
    assert not isinstance(caught.value, call.NoAnswer)


def test_a_crash_is_told_with_its_type_and_place() -> None:
    with pytest.raises(Unexpected, match=r"unexpected \w+Error in version\.py:\d+ \(numbers\)") as caught:
        in_child(version.numbers, version=1)
    assert caught.value.log[0].startswith("Traceback")


def test_a_python_that_ends_without_an_answer_is_told_with_its_last_lines() -> None:
    with pytest.raises(call.NoAnswer, match=r"`version\.numbers` gave no answer") as caught:
        call.Call.of(version.numbers).result("", "Killed\n")
    assert caught.value.log == ["Killed"]


def test_arguments_are_on_no_command_line() -> None:
    argv, stdin = call.Call.of(version.numbers, text="s3cret").packed()
    assert "s3cret" in stdin and "s3cret" not in " ".join(argv)


def test_the_package_is_the_same_inside_of_ansible() -> None:
    program = (
        "from ansible.plugins.loader import init_plugin_loader; init_plugin_loader()\n"
        f"from {pack.__package__} import pack; print(pack.package('backup.service'))"
    )
    done = subprocess.run([sys.executable, "-c", program], cwd=ROOT, capture_output=True, text=True)
    assert done.stdout.strip() == pack.package("backup.service"), done.stderr


def test_a_path_in_a_dataclass_arrives_as_a_path(tmp_path: Path) -> None:
    stack = Stack.from_data(document())
    idle = replace(stack, hosts=(replace(stack.hosts[0], services=()),))
    question = Question(idle, {}, "localhost", ledgers=tmp_path)
    assert in_child(logs.collect, question=question) == {}
