"""A need stays open until its remedy is applied, and no longer."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight.found_on_host import (
    inspect_application,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.archive import Entry
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema import option, stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import needs
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.application import Application
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.lock import Packages

PROGRAM = {"kind": "program", "name": "ffprobe", "package": "ffmpeg"}
FILE = {"kind": "file", "name": "backend/static/site.css", "ignored": "backend/static"}
PATH = {"kind": "path", "name": "/home/ann/shop.db", "at": "backend/.env:1", "variable": "DB"}
ADDRESS = {"kind": "address", "name": "localhost:9200", "at": "backend/.env:2"}
DOTENV = Entry(".env", "file", b"DB=/home/ann/shop.db\nSEARCH=localhost:9200\n")


def still_open(top: Path, need: dict, **given) -> list:
    (top / ".rabbitry").mkdir(exist_ok=True)
    app = {"needs": [need], "packages": [], "build_commands": [], "environment": {}, "venv": ""}
    app |= {"exclude": [], "directories": [], **given}
    source = Application(
        tree=top / "backend",
        entries=given.get("entries", [DOTENV]),
        packages=Packages(wanted=given.get("wanted", "")),
    )
    lacks = given.get("lacks", needs.to_look_for(app))
    return [
        fault for _, fault in needs.still_open(app, source, lacks, given.get("ports", ()), "web1", "prod.yml")
    ]


@pytest.mark.parametrize(
    ("need", "remedy"),
    [
        (PROGRAM, {"packages": ["ffmpeg"]}),
        (PROGRAM, {"lacks": []}),
        ({"kind": "program", "name": "jq"}, {"packages": ["jq"]}),
        ({"kind": "address", "name": "localhost:6379"}, {"environment": {"CACHE": "redis://:x@web1/1"}}),
        ({"kind": "package", "name": "pyyaml"}, {"wanted": "PyYAML>=6"}),
        ({"kind": "package", "name": "psycopg2"}, {"wanted": "psycopg2-binary"}),
        (PATH, {"directories": ["/home/ann"]}),
        (FILE, {"entries": [Entry("static/site.css", "file")]}),
        (FILE, {"build_commands": ["npm run build"]}),
        (PATH, {"environment": {"DB": "/srv/shop.db"}}),
        (PATH, {"entries": [Entry(".env", "file", b"DB=shop.db")]}),
        ({"kind": "build", "name": "npm"}, {"build_commands": ["npm run build"]}),
        ({"kind": "build", "name": "npm"}, {"exclude": ["!/static/built"]}),
        (PATH, {"lacks": []}),
        (ADDRESS, {"ports": [9200]}),
        (ADDRESS, {"entries": []}),
    ],
)
def test_each_remedy_closes_its_need(tmp_path: Path, need: dict, remedy: dict) -> None:
    assert len(still_open(tmp_path, need)) == 1
    assert still_open(tmp_path, need, **remedy) == []


def test_djangos_own_build_makes_no_front_end(tmp_path: Path) -> None:
    (fault,) = still_open(tmp_path, FILE, build_commands=["python manage.py compilemessages"])
    assert '"!/static"' in fault.hint and fault.hint.startswith(
        f"$EDITOR {tmp_path}/.rabbitry/settings.yml   # "
    )


def test_the_host_tells_what_it_lacks(tmp_path: Path) -> None:
    asked = ["sh", "no-such-program", str(tmp_path), f"{tmp_path}/gone"]
    assert inspect_application({"needs": asked})["lacks"] == asked[1::2]


@pytest.mark.parametrize("entry", [{"name": "jq"}, {"kind": "program"}, {"kind": "tool", "name": "jq"}])
def test_a_wrong_entry_is_only_a_fault_of_the_inventory(tmp_path: Path, entry: dict) -> None:
    (need,), faults = option.read("stack_app_needs", [entry], stack.STACK["stack_app_needs"])
    assert len(faults) == 1 and still_open(tmp_path, need) == []
