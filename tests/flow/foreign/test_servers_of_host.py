"""`up` on a host that has servers of its own: one message for each, whose lines work when they are pasted."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.flow.foreign.servers import PACKAGES, install_command, start_packaged_servers
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout
from tests.support.docker import Result

pytestmark = [pytest.mark.hosts, pytest.mark.long]

PASSWORD = "the blog's $ecret"
BLOG = """
printf '%s\\n' 'dbfilename blog.rdb' 'port 6390' 'requirepass "'"$PASSWORD"'"' >> /etc/redis/redis.conf
systemctl restart redis-server && REDISCLI_AUTH=$PASSWORD redis-cli -p 6390 set blog:session kept
systemctl stop redis-server && rm -f /var/lib/redis/dump.rdb
"""
PROJECT = "/srv/shop"


@pytest.fixture(scope="module")
def checkout() -> Iterator[Checkout]:
    """A clone on a host with a running RabbitMQ, and a stopped Redis with its own port, file and password."""
    with Checkout.fresh("own-servers", extra=PACKAGES) as found:
        install_command(found)
        start_packaged_servers(found.host)
        found.host.run(BLOG, env={"PASSWORD": PASSWORD})
        found.host.copy_in(Path(__file__).with_name("by_hand"), PROJECT)
        yield found


def lines_to_paste(refused: Result) -> list[list[str]]:
    """The commands of each message, in their order."""
    assert refused.rc == 1 and PASSWORD not in refused.text
    return [re.findall(r"(?m)^ {8}(\S.*)", message) for message in refused.err.split("error: ")[1:]]


def paste(checkout: Checkout, line: str, folder: str) -> None:
    checkout.host.run(
        ["bash", "-c", line.replace("sudo ", "")], cwd=folder, stdin=f"{PASSWORD}\n", seconds=120
    )


def session(checkout: Checkout) -> str:
    return checkout.host.run(
        "redis-cli -p 6390 get blog:session", env={"REDISCLI_AUTH": PASSWORD}
    ).out.strip()


def test_in_a_clone_the_first_line_of_each_message_uses_the_server(checkout: Checkout) -> None:
    refused = checkout.inv("up", seconds=300, check=False)
    assert "/etc/redis/redis.conf differs from the file in its package" in refused.err
    assert "virtual host `/` holds 0 messages in 0 queues" in refused.err
    (use_rabbitmq, _), (use_redis, _) = lines_to_paste(refused)
    for line in (use_rabbitmq, use_redis):
        paste(checkout, line, CLONE)
    checkout.inv("up", "--servers-only", "--yes", seconds=600)
    checkout.inv("destroy", "--yes", seconds=300)
    assert session(checkout) == "kept"


def test_in_a_project_too_and_a_refused_login_is_named(checkout: Checkout) -> None:
    def rabbitry(words: str, *, check: bool = True) -> Result:
        return checkout.host.run(f"rabbitry {words}", cwd=PROJECT, env=ENVIRONMENT, seconds=600, check=check)

    for use, _ in lines_to_paste(rabbitry("up --servers-only --yes", check=False)):
        paste(checkout, use, PROJECT)
    checkout.host.run("rabbitmqctl -q change_password guest other")
    refused = rabbitry("up --servers-only --yes", check=False)
    assert "x Preflight" in refused.text and "refuses the password of user `guest`" in refused.err
    checkout.host.run("rabbitmqctl -q change_password guest guest")
    rabbitry("up --servers-only --yes")
    assert "amqp://guest:guest@localhost:5672/" in rabbitry("env").out
    rabbitry("destroy --all --yes")
    assert session(checkout) == "kept"


def test_the_last_line_makes_room_for_the_stacks_own_servers_and_deletes_nothing(checkout: Checkout) -> None:
    checkout.host.run("rm inventory/group_vars/local.yml", cwd=CLONE)
    for _, take_out in lines_to_paste(checkout.inv("up", seconds=300, check=False)):
        paste(checkout, take_out, CLONE)
    checkout.inv("up", "--servers-only", "--yes", seconds=600)
    for kept in (
        "/var/lib/rabbitmq/mnesia.before",
        "/etc/redis/redis.conf.before",
        "/var/lib/redis/blog.rdb",
    ):
        assert checkout.host.exists(kept)
