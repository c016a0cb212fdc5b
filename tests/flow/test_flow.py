"""The whole life of a stack on one machine, from a fresh clone to destroy, with and without systemd."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import ClassVar

import pytest

from tests.bench import ceilings
from tests.support import keepsake
from tests.support.checkout import CLONE, ORIGIN, Checkout
from tests.support.hosts import Boot, Host
from tests.support.repository import text
from tests.support.service import HostService
from tests.support.snapshot import Snapshot, ports_of
from tests.support.systems import Suite
from tests.support.wait import wait_until

SERVICES = ("rabbitmq-server", "redis-server", "stack-worker-default", "stack-beat", "stack-flower")
PORTS = {5672, 15672, 6379, 5555}
# Nothing else runs at boot on a host without an init system: README tells users to call it from theirs.
BOOT_COMMAND = "/opt/rabbitry/libexec/supervisor-start"
# ./inv up, with a first preparation of .venv in it, on two busy cores.
UP, SMOKE, QUICK = 300, 60, 60
# The busy stack has a moving backlog in `default`, and long tasks in the whole prefetch of the other worker.
BUSY = {
    "stack_workers": [
        {"name": "default", "queues": ["default"], "concurrency": 2},
        {"name": "long", "queues": ["math"], "concurrency": 1},
    ],
    # Its recorded time is that of an earlier command, so a slower command would take it for a hanging task.
    "stack_alerts": {"ignore": ["sample.tasks.hold"]},
}
TASKS = f"{CLONE}/roles/celery_app/files/sample/sample/tasks.py"
LONG_TASK = '''

@shared_task(bind=True)
def hold(self):
    """Outlasts each command, and ends when its worker stops consuming, so that no test waits for it."""
    worker = self.app.control.inspect([self.request.hostname], timeout=2, limit=1)
    while any((worker.active_queues() or {}).values()):
        slow.run(0.5)
'''


@dataclass
class Flow:
    """One host with its clone, and what it looked like before anything was set up."""

    host: Host
    checkout: Checkout

    def __post_init__(self) -> None:
        self.before = self.now()

    def now(self) -> Snapshot:
        return Snapshot.of(self.host, CLONE, ORIGIN)

    def service(self, name: str) -> HostService:
        return HostService(self.host, name)

    def send(self, task: str, *args: float, queue: str, count: int) -> None:
        program = "from celery.app.utils import find_app; app = find_app('sample')\n"
        program += f"for _ in range({count}): app.send_task('sample.tasks.{task}', {args}, queue='{queue}')"
        self.checkout.inv("run", "--", "python", "-c", program)

    def while_busy(self, *command: str) -> str:
        """Run a command that must succeed and name both backlogs; returns its words."""
        said = " ".join(self.checkout.inv(*command, seconds=UP).text.split())
        assert "the workers of queue default" in said and "the workers of queue math" in said, said
        return said

    def runs_the_fix(self) -> bool:
        return "y + x" in self.host.read("/opt/rabbitry/current/sample/tasks.py")

    def boot(self) -> None:
        self.host.reboot()
        if self.host.boot == "noinit":
            self.host.run([BOOT_COMMAND], seconds=120)


@pytest.fixture(scope="class")
def flow(request: pytest.FixtureRequest) -> Iterator[Flow]:
    host = Host.start(*request.cls.kind, label="flow", bare=request.cls.bare)
    try:
        yield Flow(host, Checkout.clone_into(host))
    finally:
        host.remove()


def promised() -> list[str]:
    """What README says that `up` ends with."""
    return re.search(r"```console\n(= Test tasks.*?)```", text("README.md"), re.S)[1].split("\n")


def alike(line: str) -> str:
    """A line without its seconds and its blanks."""
    return "".join(re.sub(r"[\d.]+ s\b", "", line).split())


class Life:
    """The steps that depend on the kind of host, in their order."""

    kind: ClassVar[tuple[Suite, Boot]]
    bare: ClassVar[bool] = False

    def test_check_mode_on_a_fresh_host_changes_nothing(self, flow: Flow) -> None:
        before = flow.before
        flow.checkout.inv("up", "--check", seconds=UP)
        assert before.changes_to(flow.now()) == []

    def test_up_ends_with_a_working_stack(self, flow: Flow) -> None:
        counts = ceilings.count(flow.checkout, lambda: flow.checkout.inv("up", seconds=UP))
        assert ports_of(flow.now()) >= PORTS
        assert counts.above(ceilings.FIRST_UP) == []

    def test_everything_listens_on_loopback_only(self, flow: Flow) -> None:
        listening = flow.before.changes_to(flow.now(), "ports")
        assert [line for line in listening if "127.0.0.1:" not in line and "[::1]:" not in line] == []

    def test_each_service_runs_as_its_own_user(self, flow: Flow) -> None:
        for name in SERVICES:
            service = flow.service(name)
            assert service.is_running(), name
            assert service.is_enabled(), name
            owner = flow.host.run(["stat", "-c", "%U", f"/proc/{service.pid()}"]).out.strip()
            assert owner in ("rabbitmq", "redis", "celery"), f"{name} runs as {owner}"

    def test_the_supervisor_runs_the_broker_with_no_shell_between(self, flow: Flow) -> None:
        pid = flow.service("rabbitmq-server").pid()
        assert flow.host.read(f"/proc/{pid}/comm").strip() == "beam.smp"

    def test_smoke_is_green(self, flow: Flow) -> None:
        flow.checkout.inv("smoke", seconds=SMOKE)

    def test_doctor_finds_nothing(self, flow: Flow) -> None:
        assert "no problem found" in flow.checkout.inv("doctor").out

    def test_a_second_up_changes_nothing(self, flow: Flow) -> None:
        said = []
        counts = ceilings.count(flow.checkout, lambda: said.append(flow.checkout.inv("up", seconds=QUICK)))
        assert counts == ceilings.UNCHANGED
        printed = {alike(line) for line in said[0].text.splitlines()}
        assert [line for line in promised() if alike(line) not in printed] == []

    def test_a_second_up_of_every_role_changes_nothing(self, flow: Flow) -> None:
        before = flow.now()
        flow.checkout.inv("up", "--full", seconds=UP)
        assert flow.checkout.changed() == 0
        assert before.changes_to(flow.now(), "packages", "users", "groups", "units", "ports") == []

    def test_check_mode_on_a_converged_host_changes_nothing(self, flow: Flow) -> None:
        flow.checkout.inv("up", "--check", "--full", seconds=UP)
        assert flow.checkout.changed() == 0

    def test_status_lists_every_service(self, flow: Flow) -> None:
        text = flow.checkout.inv("status", "--json", seconds=QUICK).out
        json.loads(text)
        assert [name for name in SERVICES if name not in text] == []

    def test_killed_services_come_back(self, flow: Flow) -> None:
        killed = {name: flow.service(name).pid() for name in SERVICES}
        for name in SERVICES:
            flow.service(name).signal("KILL")
        for name, old in killed.items():
            wait_until(lambda: flow.service(name).pid() not in (0, old), 60, f"{name} has a new process")  # noqa: B023
            wait_until(flow.service(name).is_running, 60, f"{name} runs")

    def test_smoke_is_green_after_the_kills(self, flow: Flow) -> None:
        wait_until(lambda: ports_of(flow.now()) >= PORTS, 60, "every port listens again")
        flow.checkout.inv("smoke", seconds=SMOKE)
        assert "no problem found" in flow.checkout.inv("doctor").out

    def test_a_killed_supervisor_finds_its_programs_again(self, flow: Flow) -> None:
        if flow.host.boot == "systemd":
            pytest.skip("pid 1 cannot be killed")
        flow.host.run('kill -KILL "$(cat /run/rabbitry/supervisord.pid)"')
        flow.host.run([BOOT_COMMAND], seconds=120)
        for name in SERVICES:
            wait_until(flow.service(name).is_running, 60, f"{name} runs")
        wait_until(lambda: ports_of(flow.now()) >= PORTS, 60, "every port listens again")
        flow.checkout.inv("smoke", seconds=SMOKE)

    def test_everything_is_back_after_a_reboot(self, flow: Flow) -> None:
        keepsake.leave(flow.host)
        flow.boot()
        wait_until(lambda: ports_of(flow.now()) >= PORTS, 90, "every port listens after the boot")
        for name in SERVICES:
            wait_until(flow.service(name).is_running, 60, f"{name} runs after the boot")
        wait_until(
            lambda: flow.checkout.inv("smoke", seconds=SMOKE).rc == 0, 60, "smoke is green after the boot"
        )
        assert keepsake.find(flow.host) == keepsake.ALL_THERE
        assert "no problem found" in flow.checkout.inv("doctor").out

    def test_up_after_a_reboot_changes_nothing(self, flow: Flow) -> None:
        flow.checkout.inv("up", seconds=QUICK)
        assert flow.checkout.changed() == 0

    def test_down_leaves_nothing_listening(self, flow: Flow) -> None:
        flow.checkout.inv("down", seconds=120)
        assert flow.before.changes_to(flow.now(), "ports", "processes") == []

    def test_status_then_says_only_that_the_stack_is_stopped(self, flow: Flow) -> None:
        said = flow.checkout.inv("status", check=False)
        assert (said.rc, said.text.strip()) == (1, "local: the stack is stopped; hint: ./inv up")

    def test_up_after_down_finds_the_data_again(self, flow: Flow) -> None:
        # That of Debian 12 leaves an epmd behind.
        flow.host.run(["rabbitmqctl", "status"], check=False)
        flow.checkout.inv("up", seconds=UP)
        assert keepsake.find(flow.host) == keepsake.ALL_THERE
        flow.checkout.inv("smoke", seconds=SMOKE)


class Busy(Life):
    """The commands behind a backlog, which follow them."""

    def test_up_changes_the_workers_of_a_busy_stack(self, flow: Flow) -> None:
        flow.send("slow", 0.5, queue="default", count=3000)
        flow.host.write(TASKS, flow.host.read(TASKS) + LONG_TASK)
        flow.host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps(BUSY))
        assert "a test task is waiting behind other tasks" in flow.checkout.inv("up", seconds=UP).err
        flow.send("hold", queue="math", count=100)
        flow.while_busy("up")

    def test_a_busy_stack_keeps_a_deployment_and_rolls_back(self, flow: Flow) -> None:
        flow.host.write(TASKS, flow.host.read(TASKS).replace("x + y", "y + x"))
        assert "./inv call sample.tasks.add x=X y=Y" in flow.while_busy("deploy")
        assert flow.runs_the_fix()
        flow.while_busy("rollback")
        assert not flow.runs_the_fix()

    def test_a_busy_stack_is_restarted_saved_and_maintained(self, flow: Flow) -> None:
        flow.while_busy("restart", "worker")
        flow.checkout.inv("backup", seconds=UP)
        flow.checkout.inv("maintenance", "localhost", "--yes", seconds=UP)
        flow.while_busy("maintenance", "--end")

    @pytest.mark.long
    def test_a_frozen_worker_fails_in_a_busy_stack(self, flow: Flow) -> None:
        assert "checks skipped: the workers of queue" in flow.checkout.inv("smoke", seconds=UP).out
        worker = flow.service("stack-worker-long")
        worker.signal("STOP")
        try:
            said = flow.checkout.inv("restart", "flower", seconds=UP, check=False)
        finally:
            worker.signal("CONT")
        assert said.rc == 1 and "x Test tasks" in said.text and "error: stack-worker-long" in said.err


class End:
    """The last step; pytest takes the tests of the first base class last."""

    def test_destroy_leaves_nothing(self, flow: Flow) -> None:
        flow.checkout.inv("destroy", "--yes", seconds=180)
        assert flow.host.run("ls -d /var/lib/rabbitry /var/backups/rabbitry*", check=False).out == ""


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestDebian12WithoutInit(End, Life):
    kind = ("bookworm", "noinit")
    bare = True  # without neighbours, nothing at all may stay after `destroy`


@pytest.mark.hosts
@pytest.mark.steps
class TestDebian13(End, Busy):
    kind = ("trixie", "systemd")


@pytest.mark.hosts
@pytest.mark.ci
class TestCeilings:
    kind, bare = ("trixie", "systemd"), False

    def test_over_ssh_no_command_is_above_its_ceiling(self, flow: Flow) -> None:
        found = ceilings.over_ssh(flow.checkout)
        above = {name: found[name].above(ceiling) for name, ceiling in ceilings.OVER_SSH.items()}
        assert {name: texts for name, texts in above.items() if texts} == {}, found
        assert all(counts.ssh for counts in found.values()) and found["deploy of a task"].tasks, (
            "nothing was counted"
        )
        uses = json.loads(flow.checkout.inv("deploy", "--json", "--env", "far").out)["uses"]
        assert [use["by"] for use in uses if not use["failed"]][:3] == ["deploy", "deploy", "up"]
