"""`init --env` imports the application where it works, harmlessly, and lists what a server will lack."""

from __future__ import annotations

import socket
import sqlite3
import sys
from pathlib import Path

import pytest
import yaml

from rabbitry.dev import first_worker
from rabbitry.stack.project_folder import SETTINGS
from tests.unit.shared.projects.user_machine import Machine, here, servers
from tests.unit.shared.projects.working import APP, PYTHON, needs, project, screen

__all__ = ["here"]
pytestmark = pytest.mark.ci

COMPILER = {"build-essential", "pkg-config", "python3-dev"}


def test_a_plain_project_lacks_nothing_and_gets_the_python_that_works(here: Machine, capsys) -> None:
    shop = project(here)
    assert needs(here, shop) == []
    assert yaml.safe_load((shop / SETTINGS).read_text())["stack_app_python"] == PYTHON
    assert ".venv" not in (shop / SETTINGS).read_text()
    said = screen(capsys)
    assert "importing `tasks" in said and f"1 module with Python {PYTHON}" in said and "edit" not in said


def test_a_declared_python_stays_and_the_other_is_named(here: Machine, capsys) -> None:
    shop = project(here, files={".python-version": "3.19\n"})
    needs(here, shop)
    assert "stack_app_python" not in yaml.safe_load((shop / SETTINGS).read_text())
    assert f'write `stack_app_python: "{PYTHON}"`' in screen(capsys)


@pytest.mark.parametrize(
    ("code", "venv", "why"),
    [
        ("", False, "no virtual environment"),
        ("raise KeyError(os.environ['API_TOKEN'])", True, "has failed with KeyError"),
        ("import threading; threading.Event().wait()", True, "taken more than"),
    ],
)
def test_without_an_import_it_says_that_it_only_read(here: Machine, capsys, code, venv, why) -> None:
    here.monkeypatch.setenv("API_TOKEN", "hunter2hunter2")
    if "wait" in code:
        here.monkeypatch.setattr(first_worker, "DEADLINE", 0.5)
    needs(here, project(here, code, venv=venv))
    said = screen(capsys)
    assert "could only read the files" in said and why in said and "hunter2" not in said


def test_the_import_changes_no_file(here: Machine, capsys) -> None:
    code = """
import logging, sqlite3
os.makedirs("logs/deep", exist_ok=True)
pathlib.Path("logs/deep").mkdir(exist_ok=True)
logging.FileHandler("logs/deep/shop.log")
pathlib.Path("kept.txt").write_text("new")
assert open("kept.txt").read() == "new"
os.replace("kept.txt", "moved.txt")
os.remove("Procfile")
sqlite3.connect("shop.db").executescript("drop table orders")
"""
    shop = project(here, code, {"kept.txt": "old"})
    sqlite3.connect(shop / "shop.db").executescript("create table orders (id)").connection.close()

    def contents() -> dict:
        paths = (path for path in shop.rglob("*") if ".rabbitry" not in path.parts)
        return {path: path.is_file() and path.read_bytes() for path in paths}

    before = contents()
    assert needs(here, shop) == [] and contents() == before
    assert "1 module with Python" in screen(capsys)


def test_the_import_reaches_no_server_and_starts_no_program(here: Machine, capsys) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.setblocking(False)
        port = server.getsockname()[1]
        code = f"""
import contextlib, socket
with contextlib.suppress(OSError):
    subprocess.run([str("touch"), "made"])
socket.create_connection(("localhost", {port}))
"""
        shop = project(here, code)
        found = needs(here, shop)
        with pytest.raises(BlockingIOError):
            server.accept()
    assert {"kind": "address", "name": f"localhost:{port}", "at": "tasks.py:8"} in found
    assert not (shop / "made").exists() and "has ended early" in screen(capsys)


@pytest.mark.parametrize("family", [socket.AF_INET, socket.AF_UNIX])
def test_a_driver_in_c_reaches_no_server(here: Machine, capsys, family: int) -> None:
    here.monkeypatch.chdir(here.home)
    is_local = family == socket.AF_UNIX
    with socket.create_server("database" if is_local else ("127.0.0.1", 0), family=family) as server:
        server.setblocking(False)
        place = b"../database" if is_local else server.getsockname()[1].to_bytes(2) + bytes([127, 0, 0, 1])
        head = bytes([0, family]) if sys.platform == "darwin" else family.to_bytes(2, sys.byteorder)
        code = f"""
import ctypes
libc, address = ctypes.CDLL(None), {head + place!r}.ljust(16, bytes(1))
if libc.connect(libc.socket({int(family)}, 1, 0), address, len(address)):
    raise RuntimeError("connection to server failed")
"""
        needs(here, project(here, code))
        with pytest.raises(BlockingIOError):
            server.accept()
    assert "does not allow a connection" in screen(capsys)


def test_modules_and_variables_that_no_line_shows_are_found(here: Machine) -> None:
    here.monkeypatch.setenv("SHOP_REGION", "north")
    here.monkeypatch.setenv("SHOP_UNUSED", "x")
    code = '__import__("con" + "fig")\nos.environ.copy()\nos.getenv("_".join(["SHOP", "REGION"]))\n'
    shop = project(here, code, {"config.py": 'import os\ndef pay():\n    return os.environ["PAY_MODE"]\n'})
    needs(here, shop)
    written = "".join(path.read_text() for path in (shop / ".rabbitry").rglob("*.yml"))
    assert "SHOP_REGION" in written and "PAY_MODE" in written
    assert "SHOP_UNUSED" not in written and "north" not in written


def test_one_list_has_programs_packages_files_and_paths(here: Machine, capsys) -> None:
    code = f"""
import yaml, kombu
open("data/rates.csv").close()
DATABASE = "sqlite:///{here.home}/shop/local.db"
PAGE = '<link href="/assets/built/site.css">'
def encode():
    command = ["ffmpeg", "-i"]
    subprocess.run(command)
    subprocess.check_call("exiftool x", shell=True)
    subprocess.run(["cp", "a", "b"])
    open("out/report.csv", "w")
"""
    ignored = ("data/rates.csv", "assets/built/site.css", "local.db", "out/report.csv", "htmlcov/style.css")
    files = dict.fromkeys(ignored, "") | {".gitignore": "data/\nbuilt/\n*.db\nout/\nhtmlcov/\n"}
    shop = project(here, code, files)
    assert [(need["kind"], need["name"], "optional" in need) for need in needs(here, shop)] == [
        ("program", "exiftool", False),
        ("package", "pyyaml", False),
        ("file", "data/rates.csv", False),
        ("file", "assets/built/site.css", False),
        ("path", f"{shop}/local.db", False),
    ]
    assert yaml.safe_load((shop / SETTINGS).read_text())["stack_app_packages"] == ["ffmpeg"]
    assert '"!/assets/built"' in screen(capsys)


def test_a_group_that_the_import_uses_is_chosen(here: Machine) -> None:
    listed = '[project]\nname = "shop"\ndependencies = ["celery"]\n[dependency-groups]\nfiles = ["pyyaml"]\n'
    shop = project(here, "import yaml\n", {"pyproject.toml": listed})
    (shop / "requirements.txt").unlink()
    assert needs(here, shop) == []
    assert yaml.safe_load((shop / SETTINGS).read_text())["stack_app_groups"] == ["files"]


def test_a_file_outside_of_the_source_is_named(here: Machine, capsys) -> None:
    code = APP + 'STATS = str(pathlib.Path(__file__).parents[1] / "stats.json")\n'
    shop = project(here, files={"backend/tasks.py": code, "stats.json": "{}"})
    (shop / "tasks.py").unlink()
    assert needs(here, shop) == [{"kind": "file", "name": "stats.json", "at": "tasks.STATS"}]
    assert "outside of the source `backend`" in screen(capsys)


def test_a_client_for_this_machines_redis_is_a_need(here: Machine) -> None:
    shop = project(here, "import redis\ncache = redis.Redis()\n")
    assert needs(here, shop) == [{"kind": "address", "name": "localhost:6379", "at": "tasks.cache"}]


def test_an_imported_module_that_git_ignores_is_a_need(here: Machine) -> None:
    shop = project(here, "import made.client\n", {"made/client.py": "", ".gitignore": "made/\n"})
    assert [(need["name"], need["ignored"]) for need in needs(here, shop)] == [("made/client.py", "made")]


@pytest.mark.parametrize(("built", "count"), [("p {}", 0), ("p{color:navy}", 1)])
def test_a_collected_copy_is_no_build(here: Machine, built: str, count: int) -> None:
    files = {".gitignore": "/static/\n", "front/css/site.css": "p {}", "static/css/site.css": built}
    assert len(needs(here, project(here, files=files, venv=False))) == count


def test_plain_init_names_built_files(here: Machine, capsys) -> None:
    files = {".gitignore": "static/built/\n", "static/built/site.css": ""}
    here.init(project(here, "", files))
    said = screen(capsys)
    assert "static/built/site.css" in said and "imported 1 module" in said


@pytest.mark.parametrize("first", ["", "subprocess.run(['jq'])"])
def test_a_second_init_adds_new_needs_and_keeps_the_users_lines(here: Machine, first: str) -> None:
    shop = project(here, f"def later():\n    {first or 'pass'}\n")
    inventory = servers(here, shop, "web1").inventory
    inventory.write_text(inventory.read_text().replace("- {kind", "# - {kind"))
    before = inventory.read_text().splitlines()
    with (shop / "tasks.py").open("a") as code:
        code.write("    subprocess.run(['exiftool'])\n")
    for _ in range(2):
        assert [need["name"] for need in needs(here, shop)] == ["exiftool"]
    assert [line for line in inventory.read_text().splitlines() if line in before] == before


def installed(shop: Path, name: str, tag: str = "py3-none-any") -> None:
    folder = shop / f".venv/lib/python{PYTHON}/site-packages/{name}-1.dist-info"
    folder.mkdir()
    (folder / "METADATA").write_text(f"Name: {name}\nVersion: 1\n")
    (folder / "RECORD").write_text(f"{name}.pth,,\n")
    (folder / "WHEEL").write_text(f"Tag: {tag}\n")


def test_the_installed_project_is_no_missing_package(here: Machine) -> None:
    shop = project(here, "import mill\n", {"mill.py": "", "requirements.txt": "celery\n"})
    installed(shop, "mill")
    assert needs(here, shop) == []


@pytest.mark.parametrize(
    ("name", "tag", "added", "is_asked"),
    [
        ("psycopg2_binary", "linux", {*COMPILER, "libpq-dev", "libpq5"}, False),
        ("icu", "linux", COMPILER, True),
        ("icu", "manylinux_2_28", set(), False),
        ("unlisted", "linux", set(), False),
    ],
)
def test_a_package_that_was_compiled_gets_a_compiler(here: Machine, capsys, name, tag, added, is_asked):
    image = "FROM python:3.12\nRUN apt-get install -y libicu-dev\nCMD celery -A tasks worker\n"
    shop = project(here, files={"requirements.txt": "celery\nicu\npsycopg2-binary\n", "Dockerfile": image})
    installed(shop, name, f"cp312-cp312-{tag}_x86_64")
    needs(here, shop)
    assert set(yaml.safe_load((shop / SETTINGS).read_text()).get("stack_app_packages", ())) == added
    assert ("Your image has libicu-dev" in screen(capsys)) == is_asked


@pytest.mark.parametrize("is_set", [True, False])
def test_an_address_that_the_shell_has_is_in_use(here: Machine, is_set: bool) -> None:
    if is_set:
        here.monkeypatch.setenv("MESSAGE_BROKER", "amqp://localhost")
    shop = project(here, 'os.getenv("MESSAGE_BROKER")\n')
    needs(here, shop)
    given = yaml.safe_load((shop / SETTINGS).read_text()).get("stack_app_environment", {})
    assert ("MESSAGE_BROKER" in given) == is_set


def test_a_port_of_redis_in_the_shell_is_no_fixed_address(here: Machine) -> None:
    here.monkeypatch.setenv("AMQP_PORT", "6379")
    code = 'import socket\nsocket.create_connection(("localhost", int(os.environ["AMQP_PORT"])))\n'
    shop = project(here, code)
    assert needs(here, shop) == []
    assert "redis_url" in yaml.safe_load((shop / SETTINGS).read_text())["stack_app_environment"]["AMQP_PORT"]


@pytest.mark.parametrize("venv", [True, False])
def test_an_own_reader_of_dotenv_counts_with_and_without_the_import(
    here: Machine, capsys, venv: bool
) -> None:
    code = 'for a in open(".env"): os.environ.setdefault(*a.split("="))\nos.getenv("RELAY", "far")\n'
    needs(here, project(here, code, {".env": "RELAY=near"}, venv=venv))
    assert "values for RELAY" not in screen(capsys)


@pytest.mark.parametrize("is_read", [True, False])
def test_a_variable_that_the_import_has_needed_is_asked_for(here: Machine, capsys, is_read: bool) -> None:
    if is_read:
        here.monkeypatch.setenv("SHOP_FILE", "shop.cfg")
    needs(here, project(here, f'if {is_read}:\n    os.environ["SHOP_FILE"]\n'))
    assert ("SHOP_FILE, if a server runs" in screen(capsys)) != is_read
