"""The life of a stack on a host that says it is a Mac, by an ordinary user: up, smoke, down, destroy."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from functools import cached_property
from typing import Any, ClassVar

import pytest

from tests.macos import servers
from tests.macos.mac import CLONE, HOME, PYTHON, Mac
from tests.support import application
from tests.support.wait import wait_until

PORTS = {"5672", "15672", "6379", "5555"}
SERVICES = ("rabbitmq-server", "redis-server", "stack-worker-default", "stack-beat", "stack-flower")
AGENTS = ("stack-worker-default", "stack-beat", "stack-flower")
WORKER = "rabbitry.stack-worker-default"
UP, SMOKE, QUICK = 480, 120, 240


class Flow:
    """One Mac with its checkout, and what was there before."""

    def __init__(self, mac: Mac) -> None:
        self.mac = mac
        self.host = mac.host

    @cached_property
    def before(self) -> dict[str, Any]:
        return dict(self.mac.snapshot())

    def ports(self) -> set[str]:
        return {line.rpartition(":")[2] for line in self.mac.snapshot()["ports"]}


@pytest.fixture(scope="class")
def flow(request: pytest.FixtureRequest) -> Iterator[Flow]:
    mac = Mac.start(request.cls.machine)
    try:
        yield Flow(mac)
    finally:
        mac.host.remove()


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestAppleSilicon:
    machine: ClassVar[str] = "arm64"

    def test_the_host_is_a_mac_and_its_user_nobody_special(self, flow: Flow) -> None:
        assert flow.before["ports"] == []
        assert flow.mac.run("id -u").out.strip() != "0"
        assert flow.mac.run("sudo -n true", check=False).rc != 0
        assert "as root" in flow.host.run(f"{flow.mac.prefix}/bin/brew install redis", check=False).text

    def test_root_is_refused_before_anything_is_changed(self, flow: Flow) -> None:
        refused = flow.host.run(["./inv", "up"], cwd=CLONE, seconds=UP, check=False)
        flow.host.run(["chown", "-R", "dev:dev", CLONE])
        assert refused.rc != 0 and "Homebrew refuses to run as root" in refused.text
        assert flow.mac.snapshot() == flow.before

    def test_check_mode_on_a_fresh_host_changes_nothing(self, flow: Flow) -> None:
        flow.mac.inv("up", "--check", seconds=UP)
        assert flow.mac.snapshot() == flow.before

    def test_up_ends_with_a_working_stack(self, flow: Flow) -> None:
        flow.mac.inv("up", seconds=UP)
        assert flow.ports() >= PORTS
        log = flow.host.read(f"{flow.mac.prefix}/var/log/rabbitry/rabbitmq-server.log")
        assert "SIGTERM" not in log, "the broker was restarted"

    def test_the_servers_are_newer_than_debians(self, flow: Flow) -> None:
        if reason := servers.why_not():
            pytest.skip(f"all other tests of the Mac run with Debian's servers: {reason}")
        log = flow.mac.run(f"cat {flow.mac.prefix}/var/log/rabbitry/r*-server.log").out
        rabbitmq = re.search(r"Starting RabbitMQ (\d+)\.(\d+)", log)
        redis = re.search(r"Redis version=(\d+)\.(\d+)", log)
        assert rabbitmq and tuple(map(int, rabbitmq.groups())) >= (4, 2)
        assert redis and tuple(map(int, redis.groups())) >= (8, 8)

    def test_the_broker_has_a_name_that_needs_no_lookup(self, flow: Flow) -> None:
        parameters = flow.mac.run("rabbitmqctl --quiet list_global_parameters").out
        assert '"rabbit@localhost"' in parameters

    def test_the_children_of_a_worker_are_spawned(self, flow: Flow) -> None:
        children = flow.mac.run(f"ps -ww -o args= --ppid {flow.mac.pid(WORKER)}").out
        assert "billiard.spawn" in children

    def test_everything_listens_on_loopback_only(self, flow: Flow) -> None:
        assert [one for one in flow.mac.snapshot()["ports"] if not one.startswith("n127.0.0.1:")] == []

    def test_nothing_is_outside_of_the_prefix_and_the_home(self, flow: Flow) -> None:
        owned = "find / -xdev -user dev -not -path '/proc/*' -not -path '/tmp/*' -not -path '/var/tmp/*'"
        owned += " -not -path '/private/var/folders/*'"
        outside = flow.host.run(f"{owned} -not -path '{flow.mac.prefix}*' -not -path '{HOME}*'").out.split()
        assert [path for path in outside if path not in ("/dev/console",)] == []

    def test_the_property_lists_are_as_launchd_wants_them(self, flow: Flow) -> None:
        modes = flow.mac.run("stat -c '%a %U' Library/LaunchAgents/*.plist").out.splitlines()
        assert set(modes) == {"644 dev"} and len(modes) == 6
        for name in AGENTS:
            job = flow.mac.plist(f"rabbitry.{name}")
            assert job["RunAtLoad"] is True and job["KeepAlive"] is True and "UserName" not in job
            assert job["ProgramArguments"][2] == f"{flow.mac.prefix}/var/rabbitry/libexec/launch"
            assert "pw" not in json.dumps(job) and job["StandardOutPath"].endswith(f"rabbitry/{name}.log")
        assert "KeepAlive" not in flow.mac.plist("sh.brew.rabbitmq")

    def test_smoke_is_green(self, flow: Flow) -> None:
        flow.mac.inv("smoke", seconds=SMOKE)

    def test_doctor_finds_nothing(self, flow: Flow) -> None:
        assert "no problem found" in flow.mac.inv("doctor", seconds=SMOKE).out

    def test_a_second_up_changes_nothing(self, flow: Flow) -> None:
        flow.mac.inv("up", seconds=QUICK)
        assert flow.mac.changed() == 0

    def test_check_mode_on_a_converged_host_changes_nothing(self, flow: Flow) -> None:
        before = flow.mac.snapshot()["ports"]
        flow.mac.inv("up", "--check", "--full", seconds=UP)
        assert flow.mac.changed() == 0 and flow.mac.snapshot()["ports"] == before

    def test_status_and_logs_know_every_service(self, flow: Flow) -> None:
        status = json.loads(flow.mac.inv("status", "--json", seconds=QUICK).out)
        assert {one["name"] for one in status["services"]} == set(SERVICES)
        assert status["healthy"], status["faults"]
        for name in SERVICES:
            assert flow.mac.inv("logs", name, seconds=QUICK).out.strip(), name

    def test_a_new_host_name_blames_nobody(self, flow: Flow) -> None:
        worker = flow.mac.pid(WORKER)
        flow.host.run("hostname dhcp-17.cafe.example")
        # doctor lets a worker be silent for its first 20 seconds.
        wait_until(lambda: int(flow.mac.run(f"ps -o etimes= -p {worker}").out) > 20, 60, "the worker is old")
        assert "no problem found" in flow.mac.inv("doctor", seconds=SMOKE).out
        flow.mac.inv("status", seconds=QUICK)
        flow.mac.inv("smoke", seconds=SMOKE)
        flow.mac.inv("up", "--full", seconds=UP)
        assert flow.mac.pid(WORKER) == worker

    def test_a_task_is_called_and_the_schedule_is_known(self, flow: Flow) -> None:
        application.check_call_and_schedule(lambda *words: flow.mac.inv(*words, seconds=SMOKE))

    def test_a_stopped_worker_is_called_frozen(self, flow: Flow) -> None:
        worker = flow.mac.pid(WORKER)
        flow.mac.run(f"kill -STOP {worker}")
        try:
            assert "celery/worker_frozen" in flow.mac.inv("doctor", seconds=SMOKE, check=False).text
        finally:
            flow.mac.run(f"kill -CONT {worker}")

    def test_large_logs_are_rotated_and_written_on(self, flow: Flow) -> None:
        logs = [
            f"{flow.mac.prefix}/var/log/rabbitry/{name}.log"
            for name in ("stack-worker-default", "redis-server")
        ]
        flow.mac.run(f"yes 'a line of an earlier day' | head -n 500000 | tee -a {' '.join(logs)} >/dev/null")
        wait_until(lambda: all(flow.host.exists(f"{log}.1") for log in logs), 120, "the logs are rotated")
        flow.mac.inv("run", "--", "celery", "-A", "sample", "call", "rabbitry.probe.stamp", seconds=SMOKE)
        wait_until(lambda: "rabbitry.probe.stamp" in flow.host.read(logs[0]), 60, "the worker writes on")
        assert all(len(flow.host.read(log)) < 2**20 for log in logs)

    def test_a_killed_worker_comes_back_after_brew_has_upgraded_python(self, flow: Flow) -> None:
        assert flow.mac.naming_a_python_keg() == []
        flow.mac.run(f"brew upgrade python@{PYTHON}")
        flow.mac.kill_and_wait(WORKER)
        wait_until(lambda: flow.mac.inv("status", seconds=QUICK, check=False).rc == 0, UP, "all is well")

    def test_after_brew_has_upgraded_everything_a_restart_is_enough(self, flow: Flow) -> None:
        flow.mac.run("brew upgrade")
        flow.mac.inv("restart", seconds=UP)
        flow.mac.inv("smoke", seconds=SMOKE)
        worker = flow.mac.pid(WORKER)
        flow.mac.inv("up", "--full", seconds=UP)
        assert flow.mac.pid(WORKER) == worker

    def test_restart_ends_with_a_working_stack(self, flow: Flow) -> None:
        old = flow.mac.pid("sh.brew.redis")
        flow.mac.inv("restart", "redis-server", seconds=UP)
        assert flow.mac.pid("sh.brew.redis") not in ("", old)

    def test_down_leaves_nothing_listening_and_nothing_for_the_next_login(self, flow: Flow) -> None:
        flow.mac.inv("down", seconds=QUICK)
        assert flow.ports() == set()
        assert flow.mac.run("launchctl list").out.splitlines()[1:] == []
        assert [flow.mac.plist(f"rabbitry.{name}").get("Disabled") for name in AGENTS] == [True] * 3
        assert flow.mac.run("ls Library/LaunchAgents").out.split() == sorted(
            f"rabbitry.{name}.plist" for name in AGENTS
        )

    def test_up_by_ssh_uses_the_domain_of_the_user(self, flow: Flow) -> None:
        flow.mac.sit_at_screen(False)
        flow.mac.inv("up", seconds=UP)
        assert flow.ports() >= PORTS
        flow.mac.run("launchctl print user/$(id -u)/rabbitry.stack-beat")
        flow.mac.run("launchctl print user/$(id -u)/sh.brew.rabbitmq")

    def test_destroy_leaves_nothing(self, flow: Flow) -> None:
        # The user has logged in at the screen since: what ssh had started is found all the same.
        flow.mac.sit_at_screen(True)
        flow.mac.inv("destroy", "--yes", seconds=UP)
        after = flow.mac.snapshot()
        # brew has upgraded Python meanwhile, which gave its keg another name.
        # After an upgrade only a time of creation, which Linux does not tell, says whose the cookie is.
        changed = (set(after["paths"]) ^ set(flow.before["paths"])) - {f"{HOME}/.erlang.cookie"}
        assert sorted(path for path in changed if f"/Cellar/python@{PYTHON}/" not in path) == []
        assert flow.mac.run("launchctl list").out.splitlines()[1:] == []
        assert after["ports"] == []


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestIntel:
    """Homebrew has no Erlang for these any more."""

    machine: ClassVar[str] = "x86_64"

    def test_it_is_refused_before_anything_changes(self, flow: Flow) -> None:
        before = flow.before
        refused = flow.mac.inv("up", seconds=UP, check=False)
        assert refused.rc != 0 and "Apple silicon is needed" in refused.text
        assert flow.mac.snapshot() == before
