"""What an upgrade of the system brings: another RabbitMQ, which apt keeps back, and another Python."""

from __future__ import annotations

import re
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import judge_of
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import upgrades
from ansible_collections.rabbitry.stack.plugins.module_utils.packages import series_pins
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.rollout import Rollout
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import rabbitmq_releases

from tests.support.checkout import REPOSITORY
from tests.unit.shared.evidence.typed import status_evidence
from tests.unit.shared.stack.stack_document import stack

SERVER = "rabbitmq-server"


def findings(services=None, **status):
    seen = status_evidence({"host": "localhost", "time": 1.0, "services": services or {}, **status})
    return judge_of(stack()).findings([seen])


@pytest.mark.parametrize(
    ("installed", "listed", "chosen", "said"),
    [
        (
            "3.10.8-1",
            "4.0.5-6",
            "3.10.8-1",
            "cannot open the data of the installed 3.10.8|holds this upgrade back|rebuild",
        ),
        ("3.10.8-1", "4.0.5-6", "4.0.5-6", "cannot open the data|would install it|rebuild"),
        ("4.0.5-6", "4.2.1-1", "4.0.5-6", "4.2.1 in place of 4.0.5|holds this upgrade back|up --upgrade"),
        ("4.0.5-6", "4.0.9-1", "4.0.9-1", ""),
        ("4.0.5-6", "3.10.8-1", "4.0.5-6", ""),
    ],
)
def test_only_a_newer_series_is_a_finding(tmp_path, monkeypatch, installed, listed, chosen, said):
    for name, text in {
        "usr/bin/apt-get": "",
        "etc/apt/preferences.d/other": "",
        "var/lib/apt/lists/main_Packages": f"Package: {SERVER}\nVersion: {listed}\n",
        "var/lib/dpkg/status": f"Package: {SERVER}\nStatus: install ok installed\nVersion: {installed}\n",
    }.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    monkeypatch.setattr(upgrades.versions, "is_darwin", lambda: False)
    monkeypatch.setattr(
        upgrades.versions,
        "preferred",
        lambda _, with_series_pins=False: {SERVER: chosen if with_series_pins else listed},
    )
    found = findings(offered_broker=upgrades.offered_broker(tmp_path))
    text = " ".join(" ".join([one.wrong, *one.evidence, one.command]) for one in found)
    assert bool(found) == bool(said) and all(part in text for part in said.split("|"))


def test_a_host_without_apt_has_no_offer(tmp_path):
    assert upgrades.offered_broker(tmp_path) is None


@pytest.mark.parametrize(
    ("release", "kept", "others"),
    [
        (
            "3.10.8-1.1",
            ["3.10.8-1.1+deb12u1", "1:25.2.3+dfsg-1"],
            ["3.100.1-1", "4.0.5-6", "1:27.3.4.1+dfsg-1"],
        ),
        (
            "4.0.5",
            ["4.0.5-6", "2:4.0.9-1", "1:27.3.4.1+dfsg-1"],
            ["4.1.0-1", "4.10", "1:3.13.7", "1:28.0+dfsg-1", "1:25.2.3+dfsg-1"],
        ),
        ("", ["4.0.5-6"], []),
    ],
)
def test_the_pins_lower_all_but_the_fixes_of_a_series_and_of_its_erlang(release, kept, others):
    pins = re.findall(
        r"Package: (.+)\nPin: version /(.+)/\nPin-Priority: (.+)", rabbitmq_releases.series_pins(release)
    )
    assert all(priority == "-32767" and "*" not in names for names, _, priority in pins)

    def is_lowered(version: str) -> bool:
        name = "erlang-base" if "dfsg" in version else "rabbitmq-server"
        return any(name in names.split() and re.search(pattern, version) for names, pattern, _ in pins)

    assert [one for one in (*kept, *others) if not is_lowered(one)] == kept


@pytest.mark.parametrize("kept", [[0], [4], [10], [26, 27], [9, 10, 11], range(20, 31)])
def test_the_pattern_for_other_numbers_has_each_of_them(kept):
    pattern = rabbitmq_releases._but(kept)
    assert [number for number in range(1200) if not re.fullmatch(pattern, str(number))] == [*kept]


def test_the_role_writes_the_file_that_is_lifted():
    role = yaml.safe_load((REPOSITORY / "roles/rabbitmq/vars/main/service.yml").read_text())
    files = role["__rabbitmq_service"]["place"]["files"]
    (file,) = (one for one in files if one.get("content") == "{{ rabbitmq_series_pins }}")
    assert file["path"] == str(series_pins.FILE)


def test_the_users_own_pins_are_not_lifted(tmp_path, monkeypatch):
    monkeypatch.setattr(series_pins, "FILE", tmp_path / "rabbitry-series")
    (tmp_path / "mine").write_text("Package: *")
    series_pins.FILE.write_text("")
    with series_pins.lifted() as (option,):
        assert [path.read_text() for path in Path(option.partition("=")[2]).iterdir()] == ["Package: *"]
    with series_pins.lifted(False) as options:
        assert options == ()


def home_with(folder, program, place="home/venvs/a"):
    """An application's home whose virtualenv for Python 3.11 links to a `python3` that links to `program`."""
    (folder / place / "bin").mkdir(parents=True)
    (folder / "home").mkdir(exist_ok=True)
    (folder / place / "pyvenv.cfg").write_text("home = /usr/bin\nuv = 0.13.15\nversion_info = 3.11.2\n")
    (folder / "home/venv").symlink_to(folder / place)
    (folder / place / "bin/python").symlink_to(folder / "python3")
    (folder / "python3").symlink_to(program or "gone")
    (folder / (program or "other")).touch()
    return folder / "home"


@pytest.mark.parametrize(
    ("program", "now"),
    [
        ("python3.13", "now has Python 3.13"),
        ("", "is no longer installed"),
        ("python3.11", None),
        ("python", None),
    ],
)
def test_a_virtualenv_is_dead_when_its_python_is_another_or_gone(tmp_path, program, now):
    found = upgrades.new_python(home_with(tmp_path, program))
    assert found.mismatch.endswith(now) if now else found is None


@pytest.mark.parametrize(("place", "is_ours"), [("home/venvs/a", True), ("srv/venv", False)])
def test_the_new_python_is_named_in_place_of_the_crashing_worker(tmp_path, place, is_ours):
    python = upgrades.new_python(home_with(tmp_path, "python3.13", place))
    crashing = {stack().app.workers[0].service: {"running": False, "state": "crashing", "restarts": 9}}
    (found,) = findings(crashing, new_python={stack().app.name: python})
    assert found.wrong.endswith("was built for Python 3.11, and the host now has Python 3.13")
    assert (found.command == "./inv up") == is_ours


def test_a_rollback_to_a_release_of_the_old_python_is_refused_with_that_cause(tmp_path):
    rollout = SimpleNamespace(home=home_with(tmp_path, "python3.13"), application=None)
    with pytest.raises(DeploymentError, match=r"was built for Python 3\.11, and the host now has"):
        Rollout._try(rollout, Release("earlier", "a"))
