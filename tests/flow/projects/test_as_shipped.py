"""A project runs as it ships: its own Python, groups, build, folders, production settings and database."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

import pytest
import yaml

from tests.flow.projects import python_mirror
from tests.projects.kiosk import KIOSK
from tests.support.checkout import CLONE, REPOSITORY, Checkout
from tests.support.docker import docker

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SOURCE, DATA, PASSWORD = "/srv/kiosk", "/var/lib/rabbitry/data", "s3cret-of-kiosk"
MIRROR = "file:///srv/pythons"
ON_HOSTS = {
    "stack_app_source": SOURCE,
    "stack_app_python_mirror": f"{MIRROR}/downloads.json",
    "stack_app_database_url": f"postgresql://shop:{PASSWORD}@127.0.0.1/shop",
    "stack_programs": [{"name": "web", "command": "gunicorn kiosk.wsgi", "port": 8000, "health": "/"}],
}
GET = """
import sys, urllib.request as web
headers = {"Host": "kiosk.example.org", "X-Forwarded-Proto": "https"}
request = web.Request("http://127.0.0.1:8000" + sys.argv[1], headers=headers)
print(web.urlopen(request, timeout=10).read().decode())
"""
SEND = """
set -a; . /etc/rabbitry/celery.env; cd /opt/rabbitry/current
runuser -u celery -- /opt/rabbitry/venv/bin/python -c "
import json; from kiosk.celery import receipt; print(json.dumps(receipt.delay('$0').get(30)))"
"""


@pytest.fixture(scope="module")
def bare() -> Iterator[Checkout]:
    """A host without PostgreSQL, which the commands of the manual are to install."""
    with Checkout.fresh("shipped", bare=True) as found:
        yield found


def decide(checkout: Checkout, **other: object) -> None:
    checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(KIOSK | ON_HOSTS | other))


def refused(checkout: Checkout, **other: object) -> str:
    decide(checkout, **other)
    done = checkout.inv("up", seconds=400, check=False)
    assert done.rc == 1 and PASSWORD not in done.text, done.text
    return " ".join(done.text.split())


def page(checkout: Checkout, path: str) -> str:
    return checkout.host.run(["python3", "-c", GET, path]).out.strip()


def receipt(checkout: Checkout, name: str) -> list:
    return json.loads(checkout.host.run(["sh", "-c", SEND, name], seconds=60).out)


def test_preflight_names_the_python_and_the_database_before_anything_changes(bare: Checkout) -> None:
    bare.host.run(["cp", "-r", f"{CLONE}/tests/flow/projects/kiosk", SOURCE])
    said = refused(bare)
    assert "`.python-version` asks for Python 3.11; host localhost has no Python 3.11" in said
    assert "from host localhost: 127.0.0.1:5432 refuses connections" in said
    assert bare.host.run("ls /opt/rabbitry /var/lib/rabbitry", check=False).out == ""


def test_the_commands_of_the_manual_give_a_database_whose_login_is_tried(bare: Checkout, tmp_path) -> None:
    python_mirror.write(tmp_path, MIRROR)
    docker("cp", str(tmp_path), f"{bare.host.name}:/srv/pythons")
    commands = re.findall(r"^\$ (.*)", (REPOSITORY / "docs/database.md").read_text(), re.MULTILINE)
    bare.host.run("apt-get update && apt-get install --yes sudo", seconds=300)
    bare.host.expect("files: ~ /etc/ssl/private:")  # by ssl-cert, which PostgreSQL needs
    for command in commands:
        bare.host.run(command, seconds=300, stdin=f"{PASSWORD}\n{PASSWORD}\n", cwd="/")
    said = refused(bare, stack_app_database_url=f"postgresql://shop:{PASSWORD}x@127.0.0.1/shop")
    assert 'refuses the login: password authentication failed for user "shop"' in said


def test_a_missing_package_and_all_missing_variables_are_named(bare: Checkout) -> None:
    assert "add `server` to `stack_app_groups`" in refused(bare, stack_app_groups=["main"])
    said = refused(bare, stack_app_environment={})
    assert 'stack_app_environment: {KIOSK_DOMAIN: "…", KIOSK_TILL: "…"}' in said


def test_the_site_and_the_tasks_work(bare: Checkout) -> None:
    decide(bare)
    bare.inv("up", seconds=400)
    look, theme = page(bare, "/").split()
    assert "teal" in page(bare, look) and page(bare, theme) == "/* celery */"
    assert receipt(bare, "one") == ["3.11", ["default.txt", "one"], theme]
    assert bare.host.run("find /opt/rabbitry/releases /opt/rabbitry/pythons ! -user root").out == ""
    assert (
        bare.host.run(["grep", "-rl", PASSWORD, f"{CLONE}/.state/local/log", "/var/log"], check=False).out
        == ""
    )


def test_a_second_up_changes_nothing(bare: Checkout) -> None:
    assert "warning" not in bare.inv("up", "--full", seconds=300).text
    assert bare.changed() == 0


def test_a_new_release_has_new_static_files_and_the_old_data(bare: Checkout) -> None:
    bare.host.write(f"{SOURCE}/assets/look.css", "p { color: plum; }\n")
    bare.inv("deploy", seconds=300)
    assert "plum" in page(bare, page(bare, "/").split()[0])
    assert receipt(bare, "two")[1] == ["default.txt", "one", "two"]
    assert bare.host.run(["ls", f"{DATA}/journal"]).out == "kiosk.log\n"


def test_destroy_removes_the_python_and_keeps_the_uploads(bare: Checkout) -> None:
    bare.inv("destroy", "--yes", seconds=300)
    assert bare.host.run("ls -d /opt/rabbitry /root/.local/share/uv/python", check=False).out == ""
    assert bare.host.run("cat /var/backups/rabbitry-data/*/data/media/one").out == "paid"
