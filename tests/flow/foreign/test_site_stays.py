"""A Django site hands its workers over by the screens alone, and keeps its account, uploads and Redis."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.flow.foreign.servers import install_command
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout
from tests.support.docker import Result
from tests.support.hosts import Host
from tests.support.repository import text
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

PROJECT, UPLOADS = "/srv/gallery", "/srv/gallery-data/uploads"
UNIT = f"systemd-run -q --uid gallery --working-directory {PROJECT} -p KillMode=mixed -u"
UPLOAD = "import urllib.request as r; r.build_opener(r.ProxyHandler({})).open('http://localhost:8000/upload')"
VISITS = f"import threading\nwhile not threading.Event().wait(0.5): {UPLOAD}"
SITE = f"""
set -e
systemctl enable -q --now redis-server
useradd --system --gid www-data gallery
install -d -o gallery -g www-data -m 750 /srv/gallery-data {UPLOADS}
export UV_SYSTEM_CERTS=1
{CLONE}/.venv/bin/uv venv -q -p /usr/bin/python3 /srv/venv
{CLONE}/.venv/bin/uv pip install -q --compile-bytecode -p /srv/venv -r {PROJECT}/requirements.txt
{UNIT} site /srv/venv/bin/gunicorn gallery.wsgi
{UNIT} celery /srv/venv/bin/celery -A gallery worker -c 1 -n old@%%h
"""
AS_FOUND = f"getent passwd gallery; id gallery; stat -c '%U %G %a' {UPLOADS}"
AS_FOUND += "; systemctl show -P MainPID site redis-server"


@pytest.fixture
def host() -> Iterator[Host]:
    with Checkout.fresh("site-stays", extra=("redis-server",)) as checkout:
        install_command(checkout)
        host = checkout.host
        host.expect(r"(files|units|processes|ports): (?!.*gazette)", r"users: \+ gallery")
        host.copy_in(Path(__file__).with_name("gallery"), PROJECT)
        host.run(SITE, seconds=300)
        wait_until(lambda: host.run(["python3", "-c", UPLOAD], check=False).rc == 0, 120, "the site", every=1)
        yield host


def rabbitry(host: Host, words: str, *, check: bool = True) -> Result:
    done = host.run(f"rabbitry {words} --env prod", cwd=PROJECT, env=ENVIRONMENT, seconds=900, check=check)
    print(done.text)
    return done


def runs(host: Host) -> Counter[str]:
    """How many uploads have each list of the workers that have run their task."""
    lines = host.run(f"awk 1 {UPLOADS}/*").out.splitlines()
    return Counter(line.removeprefix("uploaded").strip() for line in lines)


def follow_first_hints(host: Host, screen: str) -> list[str]:
    """Paste or write what each error offers first; returns the lines of variables."""
    written = re.findall(r"(?m)^hint: .*?write `(.+?)` in ([\w./]+yml)", screen)
    for line, file in written:
        entry = rf"(?m)^{line.partition(':')[0]}:.*\n(?: .*\n)*"
        host.write(f"{PROJECT}/{file}", re.sub(entry, "", host.read(f"{PROJECT}/{file}")) + f"{line}\n")
    (pasted,) = re.findall(r"(?m)^hint: .*Paste this line.*\n(.*)", screen)
    host.run(pasted, cwd=PROJECT)
    return [*(line for line, _ in written), *host.read(pasted.split()[-1]).splitlines()]


def test_two_runs_of_up_and_five_lines_hand_the_workers_over(host: Host) -> None:
    found = host.run(AS_FOUND).out
    host.run(["systemd-run", "-q", "-u", "visitors", "python3", "-c", VISITS])
    rabbitry(host, "init --host localhost")
    # The commands run on the server itself, so the test needs no ssh.
    host.run("echo '    ansible_connection: local' >>.rabbitry/prod.yml", cwd=PROJECT)

    refused = rabbitry(host, "up", check=False)
    assert refused.rc == 1 and not re.search("chown|systemctl|kill", refused.text)
    lines = follow_first_hints(host, refused.text)
    assert len(lines) <= 5 and all(line in text("docs/moving.md") for line in lines)
    assert "do not use the broker" not in rabbitry(host, "up").text

    host.run("systemctl stop celery", seconds=120)
    before = runs(host)["default"]
    wait_until(lambda: runs(host)["default"] > before + 5, 120, "the new worker has the tasks", every=1)
    host.run("systemctl is-active visitors && systemctl stop visitors")
    wait_until(lambda: "" not in runs(host), 120, "each task has run", every=1)
    print(runs(host))
    assert runs(host).keys() == {"old", "default"}
    assert "application/" not in rabbitry(host, "doctor").text

    # With another database the workers leave the site behind.
    host.run("sed -i s,6379/0,6379/2, .rabbitry/group_vars/prod.yml", cwd=PROJECT)
    assert "do not use the broker redis://localhost:6379/0" in rabbitry(host, "up").text
    host.run(["python3", "-c", UPLOAD])
    assert "1 task of `gallery` waits at" in rabbitry(host, "doctor", check=False).text

    rabbitry(host, "destroy --yes --delete-data")
    assert host.run(AS_FOUND).out == found and runs(host)["old"]
