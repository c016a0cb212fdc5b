"""Two people with one stack, each with a clone: nobody's passwords are replaced without a word."""

from __future__ import annotations

import re

import pytest

from tests.support.checkout import CLONE, ENVIRONMENT, ORIGIN, Checkout
from tests.support.docker import Result
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

UP = 300
SECOND = "/root/second"
RUN = "/var/lib/rabbitry/ledger/seal.run.json"


def second(clone: Checkout, *words: str, seconds: float = UP, check: bool = True) -> Result:
    """Run a command in the colleague's clone."""
    return clone.host.run(["./inv", *words], cwd=SECOND, seconds=seconds, check=check, env=ENVIRONMENT)


def secrets(clone: Checkout, folder: str) -> str:
    """The sums of all passwords in a clone."""
    return clone.host.run("sha256sum $(find secrets -type f | sort)", cwd=f"{folder}/.state/local").out


def test_a_colleagues_first_up_takes_the_passwords_over(running: Checkout) -> None:
    running.host.run(["git", "clone", "-q", f"file://{ORIGIN}", SECOND])
    second(running, "up")
    assert running.changed(clone=SECOND) == 1  # the clone's own description of the stack
    assert secrets(running, SECOND) == secrets(running, CLONE)


def test_passwords_that_the_colleague_has_replaced_are_told_before_any_change(running: Checkout) -> None:
    second(running, "up", "--new-passwords")
    assert secrets(running, SECOND) != secrets(running, CLONE)
    flower = HostService(running.host, "stack-flower")
    before = flower.pid()
    refused = running.inv("up", check=False)
    assert refused.rc == 1 and "were changed from another checkout" in refused.err
    assert "./inv secrets --fetch" in refused.err and "./inv up --new-passwords" in refused.err
    assert flower.pid() == before
    running.inv("secrets", "--fetch")
    assert secrets(running, SECOND) == secrets(running, CLONE)
    running.inv("up", seconds=UP)
    assert running.changed() == 0
    assert "checks passed" in running.inv("smoke").text


def test_an_up_that_was_killed_is_told_to_both(running: Checkout) -> None:
    running.host.run("echo '# by hand' >> /etc/rabbitry/flowerconfig.py")  # what that run would fix
    line = f"cd {SECOND} && exec setsid ./inv up --full >/tmp/second.log 2>&1 & echo $!"
    group = running.host.run(line).out.strip()
    wait_until(lambda: running.host.exists(RUN), 60, "the colleague's run has begun")
    busy = running.inv("up", "--full", check=False)
    assert busy.rc == 1 and f"in `{SECOND}`; nothing was changed" in busy.err, busy
    running.host.run(f"kill -KILL -{group}")
    for found in (running.inv("doctor", check=False), second(running, "doctor", check=False)):
        assert found.rc == 1 and "the last `up` did not finish on this host" in found.out, found
    (hint,) = re.findall(r"hint: (RABBITRY_TAKE_OVER=1 \./inv up --full)\n", busy.err)
    running.host.run(hint, cwd=CLONE, seconds=UP, env=ENVIRONMENT)
    for found in (running.inv("doctor"), second(running, "doctor", check=False)):
        assert "no problem found" in found.out, found
    second(running, "up")


def test_the_next_up_finishes_one_that_was_killed(running: Checkout) -> None:
    line = f"cd {CLONE} && exec ./inv up --full >/tmp/first.log 2>&1 & echo $!"
    verb = running.host.run(line).out.strip()
    wait_until(lambda: running.host.exists(RUN), 60, "the run has begun")
    running.host.run(f"kill -KILL {verb}")
    running.inv("up", seconds=UP)
    assert "no problem found" in running.inv("doctor").text
