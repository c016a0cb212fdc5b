"""An ordinary user types all of README's blocks from top to bottom on one machine."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest

from tests.flow.team.laptop import READY, UP, Laptop, shop
from tests.support.checkout import ORIGIN, TRUST_ORIGIN, Checkout
from tests.support.repository import text
from tests.support.terminal import Shell, add_user

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

BLOCKS = re.findall(r"(?s)```\w+\n(.*?)```", text("README.md"))
# A further block needs a step below.
FIRST, ADDRESSES, DEV, CALL, SERVICES, VHOST, VHOST_UP, REPAIR, ANSIBLE = BLOCKS
# test_readme_lines.py runs all tests of `./inv test`. Hosts of tests may have an authority of their own.
PROFILE = "export PYTEST_ADDOPTS='-k test_readme_is_short' UV_SYSTEM_CERTS=1 PATH=~/.local/bin:$PATH"
WORKER = "'stack-worker-shop*'"


def commands(block: str) -> list[str]:
    return re.findall(r"(?m)^\$ (.*)", block)


def shows(block: str, screen: str) -> bool:
    """Whether the screen has each line of the block's output, whatever its seconds and blanks."""

    def alike(lines: str) -> str:
        return re.sub(r"[\d.]+ s\b| ", "", lines)

    output = {alike(line) for line in block.splitlines() if not line.startswith(("$", "…"))}
    return output <= set(alike(screen).splitlines())


@pytest.fixture(scope="module")
def laptop() -> Iterator[Laptop]:
    with Checkout.fresh("readme-path") as checkout:
        add_user(checkout.host, "dev", "sudo")
        with Shell.of(checkout.host, "dev") as first, Shell.of(checkout.host, "dev") as second:
            laptop = Laptop(checkout.host, first, second)
            laptop.enter("shop", shop(None, None))
            first.type(f"{TRUST_ORIGIN} && git clone -q file://{ORIGIN} ~/rabbitry && cd ~/rabbitry")
            second.type("cd")
            for shell in (first, second):
                shell.type(PROFILE)
            yield laptop


def test_the_first_lines_set_the_sample_up_and_check_it(laptop: Laptop) -> None:
    up, smoke, tested = (laptop.first.type(line, seconds=UP).text for line in commands(FIRST))
    assert shows(ADDRESSES, up) and " passed" in tested
    pictured = re.sub(r"<[^>]*>", "", text("docs/pictures/smoke.svg")).replace("&#160;", " ")
    assert "$ ./inv smoke" in pictured
    checks = re.compile(r"\+ ([A-Z].*?) +[\d.]+ s")
    assert len(checks.findall(smoke)) > 20 and checks.findall(smoke) == checks.findall(pictured)


def test_the_project_replaces_the_sample_and_runs_a_task(laptop: Laptop) -> None:
    install, dev = commands(DEV)
    laptop.first.type(f"PATH=$PATH:.venv/bin {install}", seconds=UP)
    laptop.dev = laptop.first.begin(dev)
    while "[y/N]" in laptop.dev.shows(rf"\[y/N\] |{READY}", seconds=UP):
        laptop.dev.press("y\n")
    print(laptop.dev.text)
    assert "sample" in laptop.dev.text
    assert shows(CALL, laptop.type(*commands(CALL)))
    laptop.stop()


def test_the_project_runs_as_services(laptop: Laptop) -> None:
    laptop.type(*commands(SERVICES))
    laptop.host.run(f"systemctl is-active {WORKER}")
    assert shows(CALL, laptop.type(*commands(CALL)))


def test_up_creates_the_vhost_and_its_user(laptop: Laptop) -> None:
    laptop.host.run(f"cat >>{VHOST.split()[1].replace('~', '/home/dev')}", user="dev", stdin=VHOST)
    _, password = map(laptop.type, commands(VHOST_UP))
    laptop.host.run("rabbitmqctl authenticate_user analyst", stdin=f"{password}\n")
    permissions = laptop.host.run("rabbitmqctl -s list_user_permissions analyst").out
    assert permissions.split() == ["reports", ".*", ".*", ".*"]


def test_doctor_and_fix_put_the_command_on_path(laptop: Laptop) -> None:
    def at_login(command: str) -> str:
        return laptop.host.run(f"su - dev -c '{command}' 2>&1", check=False).out

    remove, doctor, fix = commands(REPAIR)
    laptop.type(remove)
    assert "rabbitmqctl: command not found" in at_login("rabbitmqctl status")
    assert shows(REPAIR, laptop.type(doctor, check=False))
    assert "[y/N]" in laptop.second.type(fix, answers=["y"]).text
    assert at_login("command -v rabbitmqctl").strip() == "/usr/sbin/rabbitmqctl"


def test_plain_ansible_finds_the_stack_unchanged(laptop: Laptop) -> None:
    process = f"systemctl show --value --property=MainPID {WORKER}"
    before = laptop.host.run(process).out
    _, whole, of_redis = map(laptop.type, commands(ANSIBLE))
    # A first run by hand renews the host's record of its set-up.
    assert re.findall(r"(?m)^TASK \[(.*)\].*\nchanged:", whole) == ["Record that the host is set up"]
    assert "changed=1 " in whole and "changed=0 " in of_redis
    assert laptop.host.run(process).out == before
    assert "checks passed" in laptop.type("./inv smoke")


def test_destroy_removes_the_stack(laptop: Laptop) -> None:
    laptop.second.type("./inv destroy", answers=["y"], seconds=UP)
    assert not laptop.host.exists("/usr/sbin/rabbitmqctl")
