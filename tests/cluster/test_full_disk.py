"""Two hosts, of which the disk of one fills during a deployment: all go back, and each says what it runs."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

import pytest

from tests.support import ssh

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

ENV, SECONDS, FILLER = "pair", 900, "/mnt/small/filler"
CODE = """
import os
from celery import Celery

os.environ["TOKEN"] = "public"
app = Celery("shop")


@app.task
def version():
    return {number}
"""
SMALL_DISK = """
mkdir /mnt/small /opt/rabbitry /var/lib/rabbitry && mount -t tmpfs -o size=500m,mode=755 small /mnt/small
for folder in /opt/rabbitry /var/lib/rabbitry; do
    mkdir -p /mnt/small$folder && mount --bind /mnt/small$folder $folder
done
"""
FILL = f"fallocate -l $(df -B1 --output=avail /mnt/small | tail -1) {FILLER}; cat /dev/zero >>{FILLER}"
# The second host fills its disk when the release command asks, which is after all have built the release.
WHEN_ASKED = f"""
import socket, subprocess
with socket.create_server(("", 7777)) as server:
    with server.accept()[0]:
        subprocess.run({FILL!r}, shell=True)
"""
ASK = """
import socket
try:
    socket.create_connection(("web2", 7777)).recv(1)
except OSError:
    pass
"""


def inv(site: ssh.Site, *words: str, code: int = 0) -> str:
    done = site.inv(*words, "--env", ENV, seconds=SECONDS, check=False)
    print(done.text)
    assert done.rc == code, done.text
    return " ".join(done.text.split())


def linked(site: ssh.Site, host: str) -> str:
    return site.targets[host].run("basename $(readlink /opt/rabbitry/current)").out[:8]


@pytest.fixture(scope="module")
def site() -> Iterator[ssh.Site]:
    with ssh.site("trixie", ("web1", "web2"), label="full") as site:
        site.targets["web2"].run(SMALL_DISK)
        groups = {"backends": {"hosts": {"web1": None}}, "workers": {"hosts": {"web1": None, "web2": None}}}
        site.write(
            f"inventory/{ENV}.yml", json.dumps({ENV: {"vars": {"ansible_user": "ops"}, "children": groups}})
        )
        variables = {
            "stack_app_source": f"{ssh.CLONE}/shop",
            "stack_app_module": "shop",
            "stack_app_environment": {"TOKEN": "of-production"},
            "stack_app_release_commands": [["python", "-c", ASK]],
            "stack_broker": "redis",
            "stack_bind": "0.0.0.0",
            "stack_tls": "off",
            "stack_beat_enabled": False,
            "stack_flower_enabled": False,
            "stack_workers": [{"name": "default", "concurrency": 1}],
        }
        site.write(f"inventory/group_vars/{ENV}.yml", json.dumps(variables))
        site.write("shop/shop.py", CODE.format(number=1))
        yield site


def test_up_warns_of_a_replaced_variable(site: ssh.Site) -> None:
    assert "`shop.py` overrides variables that the stack sets for `shop`: `TOKEN`" in inv(site, "up")


def test_all_hosts_go_back_and_the_command_says_so(site: ssh.Site) -> None:
    old, web2 = linked(site, "web1"), site.targets["web2"]
    web2.run(["systemd-run", "--unit=filler", "--collect", "python3", "-c", WHEN_ASKED])
    site.write("shop/shop.py", CODE.format(number=2))
    said = inv(site, "deploy", code=1)
    assert "No space left" in said and "was rolled back" in said
    assert re.search(rf"release {old} \([^)]+\) runs on web1, web2", said)
    assert [linked(site, host) for host in site.targets] == [old, old]


def test_a_full_host_is_refused_and_the_next_deployment_leaves_no_trace(site: ssh.Site) -> None:
    for command in ("deploy", "up"):
        assert "host web2 has 0 MiB free" in inv(site, command, code=1)
    site.targets["web2"].run(["rm", FILLER])
    assert "overrides variables that the stack sets" in inv(site, "deploy")
    assert "changed_by_hand" not in site.inv("doctor", "--env", ENV, seconds=SECONDS, check=False).text


def test_status_shows_the_release_of_the_processes(site: ssh.Site) -> None:
    new, web2 = linked(site, "web2"), site.targets["web2"]
    web2.run(f"ln -sfn $(ls -d releases/* | grep -v {new} | head -1) current", cwd="/opt/rabbitry")
    other = linked(site, "web2")
    said = inv(site, "status", "--verbose", code=1)
    assert f"web2: `stack-worker-default` runs release {new}, and its next start would run {other}" in said
    assert f"shop web2 {new}" in said
    web2.run("systemctl restart stack-worker-default", seconds=120)
    assert f"{new} on web1; {other} on web2" in inv(site, "status", code=1)
