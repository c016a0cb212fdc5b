"""`up` says "unchanged" only when it is true, and undoes or names what was changed on the host by hand."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
import yaml

from tests.support.checkout import CLONE, Checkout
from tests.support.service import HostService

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

UP = 300
KEY, REQUIREMENTS, INCLUDED = "/srv/backup.key", "/srv/requirements.txt", "/srv/shared/more.txt"
CODE, SITE = "/opt/rabbitry/current/sample/tasks.py", "/opt/rabbitry/venv/lib/python3.13/site-packages"
DROP_IN = "/etc/systemd/system/stack-worker-default.service.d/override.conf"
REDIS = f"REDISCLI_AUTH=$(cat {CLONE}/.state/local/secrets/redis) redis-cli"


@pytest.fixture(scope="module")
def stack() -> Iterator[Checkout]:
    with Checkout.fresh("by-hand") as checkout:
        for path, text in ((KEY, "the first key"), (REQUIREMENTS, f"-r {INCLUDED}"), (INCLUDED, "six")):
            checkout.host.write(path, f"{text}\n", "0600")
        decisions = {"stack_backup": {"key": KEY}, "stack_app_requirements": REQUIREMENTS}
        checkout.host.write(f"{CLONE}/inventory/host_vars/localhost.yml", yaml.safe_dump(decisions))
        checkout.inv("up", seconds=UP)
        yield checkout


def without_ansible(stack: Checkout) -> str:
    """The output of an `up` that has found nothing to do."""
    output = stack.inv("up", seconds=UP).text
    assert "Preflight" not in output, output
    return output


def test_a_new_key_reaches_the_host(stack: Checkout) -> None:
    without_ansible(stack)
    before = stack.host.read("/etc/rabbitry/backup.key")
    stack.host.write(KEY, "the other key\n", "0600")
    stack.inv("up", seconds=UP)
    assert stack.host.read("/etc/rabbitry/backup.key") != before


def test_requirements_outside_of_the_source_count(stack: Checkout) -> None:
    without_ansible(stack)
    stack.host.write(INCLUDED, "six\nidna\n")
    stack.inv("up", seconds=UP)
    assert stack.host.exists(f"{SITE}/idna")


@pytest.mark.parametrize("verb", ["up", "deploy"])
def test_code_and_packages_are_put_back(stack: Checkout, verb: str) -> None:
    host = stack.host
    worker, broker = HostService(host, "stack-worker-default"), HostService(host, "rabbitmq-server")
    code, worker_pid, broker_pid = host.read(CODE), worker.pid(), broker.pid()
    host.run(f"echo '# before {verb}' >>{CODE} && rm -r {SITE}/idna")
    found = stack.inv("doctor", check=False).text
    assert f"`{CODE}` has been modified" in found and f"`{SITE}/idna` is missing" in found
    assert "undid changes made by hand" in stack.inv(verb, seconds=UP).text
    assert host.read(CODE) == code and host.exists(f"{SITE}/idna")
    assert worker.pid() != worker_pid and broker.pid() == broker_pid
    host.run(["grep", "-r", f"before {verb}", "/opt/rabbitry/repair/replaced"])
    assert "no problem found" in stack.inv("doctor").text


def test_a_drop_in_and_an_account_of_redis_are_named_and_stay(stack: Checkout) -> None:
    stack.inv("up", seconds=UP)
    stack.host.write(DROP_IN, "[Service]\nUser=root\n")
    stack.host.run(f"{REDIS} ACL SETUSER bob on nopass '~*' +@all")
    for output in (without_ansible(stack), stack.inv("doctor", check=False).text):
        assert f"`{DROP_IN}` changes the service" in output and "the account `bob`" in output
    assert stack.host.exists(DROP_IN) and "bob" in stack.host.run(f"{REDIS} ACL USERS").out
    stack.host.run(f"rm {DROP_IN} && {REDIS} ACL DELUSER bob")
    assert "warning" not in without_ansible(stack)


def test_destroy_takes_the_records_too(stack: Checkout) -> None:
    stack.inv("destroy", "--yes", seconds=UP)
    assert not stack.host.exists("/opt/rabbitry")
