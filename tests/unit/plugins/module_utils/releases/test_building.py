"""A release is built and linked by real imports and commands, as another account where the tests are root."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive, import_check
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installing import install

from tests.unit.shared.releases.build_host import HERE, Host, as_root, host

__all__ = ["host"]


BUILD = [["sh", "-c", "mkdir -p built; id -un > built/by; echo run >> built/runs; touch $HOME/cache"]]


@as_root
def test_commands_build_as_the_application_and_the_release_is_sealed(host: Host) -> None:
    host.up(build_commands=[*BUILD, ["sh", "-c", "chmod 4777 built/runs; ln built/by twice; mkfifo pipe"]])
    assert (host.current / "built/by").read_text() == "nobody\n"
    assert {one.lstat().st_uid for one in host.current.resolve().rglob("*")} == {0}
    assert (host.current / "built/runs").stat().st_mode & 0o7777 == 0o755
    assert (host.current / "twice").stat().st_nlink == 1 and not (host.current / "pipe").exists()
    assert "PermissionError" in host.runs("open('built/more', 'w')")


def test_a_build_runs_once_for_each_environment(host: Host) -> None:
    host.up(build_commands=BUILD)
    assert not host.up(build_commands=BUILD)["changed"]
    (host.root / "celery.env").write_text('GIVEN="no"\n')
    assert not host.up(build_commands=BUILD)["changed"]
    assert (host.current / "built/runs").read_text() == "run\n"
    host.up("two", build_commands=BUILD)
    assert (host.current / "built/runs").read_text() == "run\nrun\n"


@as_root
def test_built_files_are_no_change_by_hand_and_are_put_back(host: Host) -> None:
    host.up(build_commands=BUILD, writable=["upload"])
    host.runs("open('upload/cat.png', 'w')")
    assert host.drifts() == []
    shutil.rmtree(host.current / "built")
    (host.current / "upload").unlink()
    assert "built` is missing" in host.drifts()[0]
    host.up(build_commands=BUILD, writable=["upload"])
    assert (host.current / "built/runs").read_text() == "run\n" and (host.current / "upload/cat.png").exists()


@as_root
def test_a_build_that_fails_leaves_what_runs_as_it_is(host: Host) -> None:
    script = 'echo half >> half; case $PATH in */venvs/two/*) echo "error: no" >&2; exit 3;; esac'
    failing = [["sh", "-c", script]]
    first = host.up(build_commands=failing)["digest"]
    with pytest.raises(DeploymentError, match=r"the build command `sh …` exited with status 3.*error: no"):
        host.up("two", build_commands=failing)
    assert (host.current / "half").read_text() == "half\n" and host.drifts() == []
    host.ships({"new.py": ""})
    with pytest.raises(DeploymentError):
        host.up("two", build_commands=failing)
    assert [one.name for one in (host.home / "releases").iterdir()] == [first]


@pytest.fixture
def django(host: Host, monkeypatch: pytest.MonkeyPatch) -> dict:
    """What the import says of static files; the project's manage.py counts its calls in their folder."""
    static: dict = {"root": "", "writable": True, "settings": "shop.settings"}
    code = "import os, sys; assert not os.path.exists('broken'); os.makedirs('static', exist_ok=True)"
    host.ships({"manage.py": f"{code}\nprint(*sys.argv[1:], file=open('static/calls', 'a'))"})

    def imported(_, release, *__):
        return import_check.Imported(
            writes={"static": {**static, "root": static["root"] or f"{release}/static"}}
        )

    monkeypatch.setattr(install, "import_check", imported)
    return static


def test_static_files_are_collected_once_also_if_a_release_command_says_so(host: Host, django) -> None:
    for _ in range(2):
        host.up(commands=["python manage.py collectstatic --noinput"])
    assert (host.current / "static/calls").read_text() == "collectstatic --noinput --settings=shop.settings\n"
    assert (host.current / "shop.py").stat().st_mtime == archive.EPOCH


@pytest.mark.parametrize(
    ("given", "calls"),
    [
        ({"collectstatic": False}, []),
        ({"build_commands": ["python manage.py collectstatic -i x"]}, ["collectstatic -i x"]),
    ],
)
def test_the_inventory_may_decide_on_collectstatic(host: Host, django, given, calls) -> None:
    host.up(**given)
    assert [
        line for one in host.current.glob("static/calls") for line in one.read_text().splitlines()
    ] == calls


def test_a_failed_collectstatic_stops_only_a_site(host: Host, django) -> None:
    host.ships({"broken": ""})
    assert "`python -m django collectstatic …` exited" in host.up()["notes"][0]["message"]
    with pytest.raises(DeploymentError, match="collectstatic"):
        host.up(programs=["sh"])


def test_a_static_root_outside_is_filled_as_soon_as_it_can_be_written(host: Host, django) -> None:
    django |= {"root": "/srv/static", "writable": False}
    assert "celery_app_directories: [/srv/static]" in host.up(programs=["sh"])["notes"][0]["hint"]
    django["writable"] = True
    assert host.up(programs=["sh"])["changed"] and (host.current / "static/calls").exists()


def test_the_import_may_need_what_is_built(host: Host) -> None:
    host.ships({"shop.py": "import shop_pb2\n"})
    assert host.up(build_commands=[["touch", "shop_pb2.py"]])["changed"]


@pytest.mark.parametrize(
    ("code", "shipped", "link", "target"),
    [
        ("os.makedirs(HERE / 'var/spool', exist_ok=True)", {}, "var", "var"),
        ("(HERE / 'out').mkdir(exist_ok=True)", {"out/.keep": ""}, "out", "out"),
        ("import os; os.makedirs('out/2027/01-03', exist_ok=True)", {"out/2027/.keep": ""}, "out", "out"),
        ("import os; os.makedirs('web/2027/01', exist_ok=True)", {"web/a.py": ""}, "web/2027", "web/2027"),
        ("import os; os.makedirs('out/v2', exist_ok=True)", {"out/.keep": ""}, "out/v2", "out/v2"),
        ("open('logs/shop.log', 'a')", {"logs/README.md": ""}, "logs", "logs"),
        ("open(HERE / 'debug.log', 'a')", {}, "debug.log", "debug.log"),
        ("open('web/trace.log', 'a')", {"web/views.py": ""}, "web/trace.log", "web-trace.log"),
        ("import sqlite3; sqlite3.connect('a.db').execute('create table t (x)')", {}, "a.db", "a.db"),
        ("class Settings: UPLOADS_DEFAULT_DEST = str(HERE / 'upload')", {}, "upload", "upload"),
        ("CSV_OUTPUT_DIR = 'made'", {}, "made", "made"),
        ("import types; app = types.SimpleNamespace(config={'UPLOAD_FOLDER': 'in'})", {}, "in", "in"),
    ],
)
def test_what_the_application_writes_to_becomes_a_link(host: Host, code, shipped, link, target) -> None:
    host.ships({"shop.py": HERE + code.replace("table t", "table if not exists t"), **shipped})
    notes = host.up()["notes"]
    assert (host.current / link).readlink() == host.data / target and f"`{link}`" in notes[0]["message"]
    assert host.runs("import shop") == "" and host.drifts() == []
    assert not host.up()["changed"]


def test_folders_with_code_and_databases_that_are_only_read_stay(host: Host) -> None:
    code = "MEDIA_ROOT = HERE / 'media'\nLOG_DIR = HERE\nimport sqlite3; sqlite3.connect('places.db')"
    host.ships({"shop.py": HERE + code, "media/models.py": "", "places.db": ""})
    host.up()
    assert not any(one.is_symlink() for one in host.current.iterdir())
    host.ships({"new.py": ""})
    with pytest.raises(DeploymentError, match="`media`, but that folder contains Python modules"):
        host.up(writable=["media"])


def test_data_outlives_releases_and_shipped_files_follow_the_project(host: Host) -> None:
    host.ships({"upload/logo": "1", "upload/avatars/default": "1"})
    host.up(writable=["upload/"])
    assert host.runs("open('upload/cat', 'w').write('cat'); open('upload/logo', 'w').write('own')") == ""
    for number in "234":
        host.ships({"upload/logo": number, "upload/avatars/default": number, "upload/later": "new"})
        host.up(writable=["upload/"])
    texts = {
        name: (host.current / "upload" / name).read_text()
        for name in ("cat", "logo", "avatars/default", "later")
    }
    assert texts == {"cat": "cat", "logo": "own", "avatars/default": "4", "later": "new"}
    shutil.rmtree(host.data / "upload")
    host.up(writable=["upload/"])
    assert (host.current / "upload").is_dir()


def test_a_key_that_the_first_import_makes_is_kept(host: Host) -> None:
    code = "os.makedirs('keys', exist_ok=True)\n"
    code += "os.path.exists('keys/k') or open('keys/k', 'wb').write(os.urandom(9))"
    host.ships({"shop.py": HERE + code})
    host.up()
    key = (host.current / "keys/k").read_bytes()
    host.ships({"new.py": ""})
    host.up()
    assert (host.current / "keys/k").read_bytes() == key


def test_a_new_variable_may_make_the_release_in_use_write(host: Host) -> None:
    host.ships({"shop.py": HERE + "os.environ.get('TRACE') and open('trace.log', 'a')"})
    host.up()
    (host.root / "celery.env").write_text('TRACE="1"\n')
    assert host.up()["changed"] and (host.current / "trace.log").is_symlink()


def test_what_the_release_in_use_has_in_a_folder_moves_with_it(host: Host) -> None:
    host.ships({"var/README": "1"})
    host.up()
    # As an SQLite file is linked, and as an application writes where it has no account of its own.
    (host.current / "var/db.sqlite3").symlink_to(host.data / "var-db.sqlite3")
    install.restore.record_built(
        install.VersionedDirectory(host.home, "release"),
        host.current.resolve().name,
        install.Manifest(only_code=True),
        install.Ledger("x"),
    )
    (host.current / "var/cat").write_text("cat")
    host.ships({"var/README": "2"})
    host.up(writable=["var"])
    assert (host.current / "var/db.sqlite3").readlink() == host.data / "var-db.sqlite3"
    assert [(host.data / "var" / name).read_text() for name in ("cat", "README")] == ["cat", "2"]


@as_root
def test_a_link_in_the_data_gives_the_application_no_rights_of_root(host: Host) -> None:
    (host.root / "etc").mkdir()
    (host.data / "upload").symlink_to(host.root / "etc")
    host.ships({"upload/logo": "1"})
    with pytest.raises(DeploymentError, match=r"`upload` cannot be stored in .*Permission denied"):
        host.up(writable=["upload"])
    assert not list((host.root / "etc").iterdir())


def test_all_missing_variables_are_named_at_once(host: Host) -> None:
    lines = [
        "os.environ['GIVEN'], os.environ['TOKEN']",
        "int(os.environ['MAIL_PORT'])",
        "os.environ.get('HOSTS').split()",
        "assert os.environ['DATABASE_URL'].startswith('postgres')",
        "os.environ.get('OPTIONAL') and os.environ['ONLY_THEN']",
    ]
    host.ships({"shop.py": HERE + "\n".join(lines)})
    with pytest.raises(
        DeploymentError, match=r"variables `TOKEN`, `MAIL_PORT`, `HOSTS`, `DATABASE_URL`$"
    ) as error:
        host.up(build_commands=BUILD)
    assert (
        error.value.hint
        == 'celery_app_environment: {TOKEN: "…", MAIL_PORT: "…", HOSTS: "…", DATABASE_URL: "…"}'
    )
    assert not list((host.home / "releases").iterdir())


def test_a_name_in_the_project_s_own_words_counts_if_the_variable_helps(host: Host) -> None:
    own = "assert os.environ.get('SIGNING_KEY'), 'Variable SIGNING_KEY is not provided.'\n"
    setting = "raise ValueError('The SITE_NAME setting must not be empty.')"
    host.ships({"shop.py": HERE + own + setting})
    with pytest.raises(DeploymentError, match="with placeholder values it fails with: ValueError") as error:
        host.up()
    assert error.value.hint == 'celery_app_environment: {SIGNING_KEY: "…"}'
    host.ships({"shop.py": setting})
    with pytest.raises(DeploymentError, match=r"must not be empty\.$") as error:
        host.up()
    assert "SITE_NAME" not in error.value.hint


@as_root
@pytest.mark.parametrize("follows_sample", [False, True])
def test_the_users_first_release_alone_says_that_it_is_read_only(host: Host, follows_sample) -> None:
    if follows_sample:
        host.ships({"sample.py": ""})
        assert not host.up(module="sample")["notes"]
        host.ships({"own.py": ""})
    (note,) = host.up()["notes"]
    assert "read-only" in note["message"] and "stack_app_writable" in note["message"]
    assert not host.up("two")["notes"]
    host.ships({"more.py": ""})
    assert not host.up()["notes"]
