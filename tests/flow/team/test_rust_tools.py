"""An ordinary user with a password on a host with sudo-rs and uutils, which are the tools of Ubuntu 26.04."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.support.checkout import ORIGIN, TRUST_ORIGIN, Checkout
from tests.support.hosts import Host
from tests.support.terminal import Shell, add_user

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

# As in Ubuntu, the former sudo is `sudo.ws`, and `cp`, `mv` and `rm` stay those of GNU.
AS_UBUNTU = """\
apt-get install -y -qq --no-install-recommends sudo-rs rust-coreutils
for program in $(dpkg -L rust-coreutils | grep '/cargo/bin/coreutils/.'); do
  case ${program##*/} in cp | mv | rm) ;; *) ln -sf "$program" /usr/bin/ ;; esac
done
mv /usr/bin/sudo /usr/bin/sudo.ws
ln -s /usr/lib/cargo/bin/sudo /usr/bin/sudo
"""


@pytest.fixture(scope="module")
def host() -> Iterator[Host]:
    with Checkout.fresh("rust", "testing") as checkout:
        add_user(checkout.host, "dev", "sudo")
        checkout.host.expect(r"(packages|marks|files): . (?!\S*gazette)")
        checkout.host.run(["sh", "-ec", AS_UBUNTU], seconds=300)
        yield checkout.host


@pytest.fixture(scope="module")
def shell(host: Host) -> Iterator[Shell]:
    with Shell.of(host, "dev") as found:
        found.type(f"{TRUST_ORIGIN} && git clone -q file://{ORIGIN} rabbitry && cd rabbitry")
        yield found


def test_the_user_and_root_have_these_tools(shell: Shell) -> None:
    assert "sudo-rs" in shell.type("sudo --version").text
    assert shell.type("ls --version; sudo ls --version; sudo -k").text.count("uutils") == 2


def test_up_asks_once_and_the_stack_works(shell: Shell) -> None:
    screen = shell.type("./inv up")
    assert screen.asked == 1 and "2 of 2 queues carried a task" in screen.text
    assert "checks passed" in shell.type("./inv smoke").text


def test_doctor_is_silent(shell: Shell) -> None:
    assert "no problem found" in shell.type("./inv doctor").text
