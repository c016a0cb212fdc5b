"""Without any setting, hosts send each other nothing in clear text, and listen only where they need to."""

from __future__ import annotations

import base64
import json
import re
import subprocess
import tempfile
from collections import Counter

import pytest

from tests.cluster.capture import capture
from tests.support import application, repository, ssh
from tests.support.program import entries, program
from tests.support.sockets import beyond_loopback, listening
from tests.support.wait import wait_until

ENV, UP, RELEASE = "prod", 1500, "b0148c28"
ARGUMENT = "an argument that nobody else may read"
PUBLISHER = "set -a; . /etc/rabbitry/celery.env; exec /opt/rabbitry/venv/bin/python /srv/publisher.py"
GROUPS = ("brokers", "backends", "workers", "scheduler", "dashboard")
# What the neighbours on a test host listen on is not the stack's.
OF_STACK = {5671, 5672, 15671, 15672, 6379, 6380, 26379, 26380, 4369, 25672, 5555}

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]


def inv(site, *words, check=True):
    return site.inv(*words, "--env", ENV, seconds=UP, check=check)


def declare(site, variables="", **groups):
    children = {group: {"hosts": dict.fromkeys(groups.get(group, ["one"]))} for group in GROUPS}
    tree = {"all": {"vars": {"ansible_user": "ops"}, "children": {ENV: {"children": children}}}}
    site.write(f"inventory/{ENV}.yml", json.dumps(tree))
    site.write(f"inventory/group_vars/{ENV}.yml", variables or "{}")


def address(host):
    return host.run("hostname -I").out.split()[0]


def open_ports(host):
    """The stack's ports that other hosts can reach, each of which must listen on the host's address alone."""
    found = {(at, port) for at, port in beyond_loopback(host) if port in OF_STACK}
    assert {at for at, _ in found} <= {address(host)}, found
    return {port for _, port in found}


def readable(site):
    """The names of the passwords, and of a task's argument, that a capture shows while the stack works."""
    secrets = json.loads(site.run(["cat", f".state/{ENV}/secrets.json"]).out)
    logins = {f"{user} in HTTP": f"{user}:{secrets[user]}" for user in ("admin", "monitor", "app")}
    texts = {name: base64.b64encode(login.encode()).decode() for name, login in logins.items()}
    last = list(site.targets.values())[-1]
    with capture(site.targets, {**secrets, **texts, "argument": ARGUMENT}) as found:
        last.run(["systemctl", "restart", "stack-worker-default"], seconds=300)
        task = application.send(last, "sample.tasks.add", ARGUMENT, "")
        assert application.result(last, task, 90) == ARGUMENT
        assert "checks passed" in inv(site, "smoke").text
    return found


def check_out(site, commit):
    """Put a release's code into the controller's clone, on a branch of its own."""
    repository.needs_history(commit)
    site.run("git switch -q -c released && git rm -rq .")
    with tempfile.TemporaryFile() as archive:
        subprocess.run(["git", "archive", commit], cwd=repository.ROOT, stdout=archive, check=True)
        archive.seek(0)
        site.controller.run(["tar", "-x"], user=ssh.USER, cwd=ssh.CLONE, stdin=archive)
    site.run("git add -A && git -c user.name=test -c user.email=test@localhost commit -qm Released")


class TestSecondHost:
    """The last release has set one host up, which gets a worker host by the steps of docs/hosts.md."""

    @pytest.fixture(scope="class")
    @classmethod
    def site(cls):
        with ssh.site("trixie", ("one", "two"), label="second") as site:
            check_out(site, RELEASE)
            declare(site)
            inv(site, "up")
            site.run("git switch -q -")
            inv(site, "up")
            yield site

    def test_up_refuses_until_the_user_has_chosen(self, site) -> None:
        declare(site, workers=["one", "two"])
        said = inv(site, "up", check=False)
        assert said.rc and "unencrypted" in said.text and "`stack_tls: both`" in said.text, said
        assert open_ports(site.targets["one"]) == set() and not site.targets["two"].exists("/opt/rabbitry")

    def test_each_task_runs_once_while_the_host_joins(self, site) -> None:
        first = site.targets["one"]

        def goes_on() -> None:
            enough = len(entries(first, ledger, "confirmed")) + 40
            wait_until(lambda: len(entries(first, ledger, "confirmed")) > enough, 120, "the stream goes on")

        with program(first, "publisher", PUBLISHER, "celery") as ledger:
            for tls in ("both", "only"):
                goes_on()
                declare(site, f"stack_tls: {tls}", workers=["one", "two"])
                inv(site, "up")
            goes_on()
        confirmed, sent = entries(first, ledger, "confirmed"), Counter(entries(first, ledger, "sent"))
        wait_until(lambda: not application.unfinished(first, confirmed), 180, "all tasks have a result")
        logs = [host.run("journalctl -o cat --unit='stack-*'").out for host in site.targets.values()]
        runs = [Counter(re.findall(r"sample\.tasks\.add\[(\S+)\] succeeded", log)) for log in logs]
        total = sum(runs, Counter())
        # A task that got no confirmation was sent again.
        assert {task: total[task] for task in confirmed if not 1 <= total[task] <= sent[task]} == {}
        assert all(runs)

    def test_only_the_servers_can_be_reached_and_only_with_tls(self, site) -> None:
        assert open_ports(site.targets["one"]) == {5671, 15671, 6380}
        assert {("127.0.0.1", port) for port in (5671, 6380, 5555)} <= listening(site.targets["one"])
        assert open_ports(site.targets["two"]) == set()
        assert readable(site) == []


class TestNewCluster:
    NAMES = ("one", "two", "three")

    @pytest.fixture(scope="class")
    @classmethod
    def site(cls):
        with ssh.site("trixie", cls.NAMES, label="new") as site:
            declare(site, brokers=cls.NAMES, backends=cls.NAMES, workers=cls.NAMES[1:])
            inv(site, "up")
            yield site

    def test_nothing_passes_in_clear_text(self, site) -> None:
        for host in site.targets.values():
            assert open_ports(host) == {5671, 15671, 6380, 26380, 4369, 25672}
        assert readable(site) == []

    def test_nothing_is_left_to_do(self, site) -> None:
        assert "no problem found" in inv(site, "doctor").text
        inv(site, "up")
        assert site.changed(ENV) == 0

    def test_a_cluster_without_tls_between_its_nodes_keeps_that_and_has_a_finding(self, site) -> None:
        groups = {"brokers": self.NAMES, "backends": self.NAMES, "workers": self.NAMES[1:]}
        declare(site, "stack_cluster_tls: false", **groups)
        inv(site, "down")
        inv(site, "up")
        assert readable(site) == ["argument"]
        declare(site, **groups)
        before = [host.run("systemctl show -P MainPID rabbitmq-server").out for host in site.targets.values()]
        inv(site, "up")
        assert before == [
            host.run("systemctl show -P MainPID rabbitmq-server").out for host in site.targets.values()
        ]
        assert "rabbitmq/unencrypted_cluster" in inv(site, "doctor", check=False).text
