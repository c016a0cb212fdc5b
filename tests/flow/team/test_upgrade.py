"""A team's folder under the next installed release: what that changes is told first, and nothing is lost."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import pytest

from tests.support.hosts import Host
from tests.support.released.data import Data
from tests.support.released.tool import FIRST, NEXT, Tool, earlier, later
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

UP = 400
SERVICES = ("rabbitmq-server", "redis-server", "stack-worker-default", "stack-beat", "stack-flower")


@dataclass(frozen=True)
class Upgraded:
    """The next release in place of the first, before its `up`; the other fields are from before."""

    tool: Tool
    data: Data
    held: dict[str, Any]
    state: str
    pids: dict[str, int]

    def state_now(self) -> str:
        """The sums of all passwords and backups in the folder."""
        return state(self.tool)


def state(tool: Tool) -> str:
    command = "find .state/local/secrets .state/local/backup -type f | sort | xargs -d '\\n' sha256sum"
    return tool.host.run(command, cwd=tool.team).out


def pids(host: Host) -> dict[str, int]:
    return {name: HostService(host, name).pid() for name in SERVICES}


@pytest.fixture(scope="module")
def upgraded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Upgraded]:
    folder = tmp_path_factory.mktemp("wheels")
    host = Host.start("trixie", "systemd", label="next", bare=True)  # as in Stack.released
    try:
        tool = Tool.by_root(host, earlier(folder, FIRST))
        tool("init")
        # On a busy machine the first release's proof may give up too early.
        wait_until(lambda: tool("up", seconds=UP, check=False).rc == 0, 600, "the first release is up")
        data = Data(host, f"{tool.team}/.state/local")
        data.fill()
        tool("backup")
        before = data.look(), state(tool), pids(host)
        Tool.by_root(host, later(folder, NEXT))
        yield Upgraded(tool, data, *before)
    finally:
        host.remove()


def test_check_tells_what_the_release_changes_and_changes_nothing(upgraded: Upgraded) -> None:
    assert upgraded.tool("--version").out == f"rabbitry {NEXT}\n"
    said = upgraded.tool("up", "--check", seconds=UP).out
    assert "changes would be made" in said and not said.startswith("0 "), said
    assert (upgraded.state_now(), pids(upgraded.tool.host)) == (upgraded.state, upgraded.pids)


def test_commands_look_at_the_stack_that_the_first_release_set_up(upgraded: Upgraded) -> None:
    # That release had no policy for the dead letters.
    (finding,) = json.loads(upgraded.tool("doctor", "--json", check=False).out)["findings"]
    assert finding["wrong"].startswith("no policy sets a `delivery-limit`"), finding
    status = upgraded.tool("status", "--verbose", check=False)
    assert "stack-worker-default" in status.out and "error:" not in status.err, status


def test_up_keeps_what_the_servers_hold(upgraded: Upgraded) -> None:
    upgraded.tool("up", seconds=UP)
    assert upgraded.data.look() == upgraded.held
    assert upgraded.state_now() == upgraded.state


def test_the_stack_works_and_a_second_up_changes_nothing(upgraded: Upgraded) -> None:
    assert "checks passed" in upgraded.tool("smoke").text
    assert "no problem found" in upgraded.tool("doctor").text
    upgraded.tool("up", "--full", seconds=UP)
    assert upgraded.tool.changed() == 0


def test_a_backup_of_the_first_release_is_restored(upgraded: Upgraded) -> None:
    upgraded.data.spoil()
    upgraded.tool("restore", "--yes", "--overwrite")
    assert upgraded.data.look() == upgraded.held


def test_destroy_removes_what_both_releases_brought(upgraded: Upgraded) -> None:
    tool = upgraded.tool
    tool("destroy", "--yes", seconds=UP)
    assert not tool.host.exists("/var/lib/rabbitry")
