"""Rabbitry as an installed tool, without a checkout: from a wheel by root, from git by a user with sudo."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import pytest

from tests.support.checkout import ENVIRONMENT, ORIGIN, TRUST_ORIGIN, Checkout
from tests.support.hosts import Host
from tests.support.released.tool import PASSWORD, Tool, wheel
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

UP = 300
RUN = "/var/lib/rabbitry/ledger/seal.run.json"


@pytest.fixture(scope="module")
def host() -> Iterator[Host]:
    host = Host.start("trixie", "systemd", label="installed")
    try:
        yield host
    finally:
        host.remove()


@pytest.fixture(scope="module")
def clone(host: Host) -> Checkout:
    """A clone, and the repository that it and the packages come from."""
    return Checkout.clone_into(host)


@pytest.fixture(scope="class")
def by_root(host: Host, tmp_path_factory: pytest.TempPathFactory) -> Tool:
    """Installed by pip from a wheel."""
    tool = Tool.by_root(host, wheel(tmp_path_factory.mktemp("tool") / "wheel"))
    host.run(["mkdir", f"{tool.team}/docs"])
    return tool


class TestWheel:
    """By root, from a wheel."""

    def test_three_lines_set_a_stack_up(self, by_root: Tool) -> None:
        by_root("init")
        said = by_root("up", seconds=UP)
        assert "rabbitry secrets app" in said.text and "./inv" not in said.text
        by_root("smoke")

    def test_a_second_up_changes_nothing(self, by_root: Tool) -> None:
        by_root("up", seconds=UP)
        assert by_root.changed() == 0

    def test_two_folders_of_one_installation_lock_each_other_out(self, by_root: Tool) -> None:
        host, second = by_root.host, replace(by_root, home="/srv/second")
        host.run(["mkdir", second.home])
        host.run(["cp", "-a", by_root.team, second.team])
        host.run(["rm", "-r", f"{second.team}/.state"])
        line = f"exec setsid {by_root.program} up --full >/tmp/first.log 2>&1 & echo $!"
        group = host.run(line, cwd=by_root.team, env=ENVIRONMENT).out.strip()
        wait_until(lambda: host.exists(RUN), 90, "the first folder's run has begun")
        host.run(f"kill -KILL -{group}")
        busy = second("up", "--full", check=False)
        assert busy.rc == 1 and f"in `{by_root.team}`; nothing was changed" in busy.err, busy
        assert f"{by_root.team}/.state/local" in host.read(RUN)
        by_root("up", seconds=UP)
        assert not host.exists(RUN)

    def test_the_stack_is_looked_after(self, by_root: Tool) -> None:
        assert by_root("doctor", below="docs").rc == 0
        by_root.host.run(["systemctl", "stop", "stack-worker-default"])
        by_root("fix", "celery/worker_down", "--yes")
        by_root.host.run(["systemctl", "is-active", "stack-worker-default"])
        by_root("backup")
        by_root("restore", "--yes")
        assert "python" in by_root("run", "--", "which", "python").text

    def test_it_leaves_nothing(self, by_root: Tool) -> None:
        by_root("destroy", "--yes", seconds=UP)
        assert (
            by_root.host.run("command -v rabbitmqctl redis-server; ls /opt/rabbitry", check=False).out == ""
        )


@pytest.fixture(scope="class")
def by_user(host: Host, clone: Checkout) -> Tool:
    """Installed by uv from git, for a user whom sudo asks for a password."""
    host.run("python3 -m venv /opt/uv && /opt/uv/bin/pip install -q uv", seconds=120)
    host.run(TRUST_ORIGIN.replace("--global", "--system"))
    host.run(
        "useradd --create-home --groups sudo --shell /bin/bash deploy && chpasswd", stdin=f"deploy:{PASSWORD}"
    )
    home = "/home/deploy"
    # Hosts of tests may have an authority of their own between them and the packages.
    environment = {"HOME": home, "UV_SYSTEM_CERTS": "1"}
    command = ["/opt/uv/bin/uv", "tool", "install", "-q", f"git+file://{ORIGIN}"]
    host.run(command, seconds=180, user="deploy", env=environment, cwd=home)
    tool = Tool(host, "deploy", home, f"{home}/.local/bin/rabbitry")
    host.run(["mkdir", tool.team], user="deploy")
    return tool


class TestGit:
    """By a user whose sudo asks for a password, from git."""

    def test_three_lines_set_a_stack_up(self, by_user: Tool) -> None:
        by_user("init")
        by_user("up", seconds=UP)
        by_user("smoke")

    def test_nothing_of_root_is_in_the_folder(self, by_user: Tool) -> None:
        found = by_user.host.run(["find", by_user.home, "!", "-user", "deploy"])
        assert found.out == ""

    def test_it_leaves_nothing(self, by_user: Tool) -> None:
        by_user("destroy", "--yes", seconds=UP)
        assert by_user.host.run("command -v rabbitmqctl", check=False).out == ""
