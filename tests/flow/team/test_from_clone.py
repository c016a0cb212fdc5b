"""A running stack moves from a clone into a team's folder: `init --from`, and `up` finds nothing to do."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.support.checkout import CLONE, Checkout
from tests.support.released.data import Data
from tests.support.released.tool import Tool, wheel
from tests.support.service import HostService

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

UP = 300
ALL = f"{CLONE}/inventory/group_vars/all/stack.yml"
# One value in the file that comes with the clone, one in a file of the user's.
DECIDED = f"sed -i 's/^stack_flower_port: .*/stack_flower_port: 5600/' {ALL}"
OWN = f"{CLONE}/inventory/group_vars/local.yml"


@pytest.fixture(scope="module")
def clone() -> Iterator[Checkout]:
    with Checkout.fresh("clone") as clone:
        clone.host.run(DECIDED)
        clone.host.write(OWN, "stack_vhost: shop\n")
        clone.inv("up", seconds=UP)
        Data(clone.host, f"{CLONE}/.state/local").redis("SET", "kept", "by the user")
        clone.inv("backup")
        yield clone


@pytest.fixture(scope="module")
def tool(clone: Checkout, tmp_path_factory: pytest.TempPathFactory) -> Tool:
    return Tool.by_root(clone.host, wheel(tmp_path_factory.mktemp("tool") / "wheel"))


def test_the_first_up_in_the_folder_changes_nothing_on_the_host(clone: Checkout, tool: Tool) -> None:
    beat = HostService(clone.host, "stack-beat")
    before = beat.pid()
    tool("init", "--from", CLONE)
    tool("up", seconds=UP)
    # One change: the folder gets its own description of the stack.
    assert (tool.changed(), beat.pid()) == (1, before)


def test_passwords_and_backups_have_come_along(clone: Checkout, tool: Tool) -> None:
    for name in ("app", "redis", "flower"):
        assert tool("secrets", name).out == clone.inv("secrets", name).out
    data = Data(clone.host, f"{tool.team}/.state/local")
    data.redis("SET", "kept", "by nobody")
    tool("restore", "--yes")
    assert data.redis("GET", "kept") == "by the user"
    assert "checks passed" in tool("smoke").text


def test_a_decision_of_the_folder_counts_from_now_on(clone: Checkout, tool: Tool) -> None:
    path = f"{tool.team}/inventory/group_vars/all/stack.yml"
    text = clone.host.read(path)
    assert "stack_flower_port: 5600" in text
    clone.host.write(path, text.replace("5600", "5601"))
    said = tool("up", seconds=UP).text
    assert "http://127.0.0.1:5601/" in said and "/shop" in said
    assert tool.changed() > 0


def test_the_folder_removes_what_the_clone_has_set_up(clone: Checkout, tool: Tool) -> None:
    tool("destroy", "--yes", seconds=UP)
    assert clone.host.run("command -v rabbitmqctl; ls /opt/rabbitry", check=False).out == ""
