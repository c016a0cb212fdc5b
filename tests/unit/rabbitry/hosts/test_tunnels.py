"""Endpoints on a remote host's loopback are reached through ssh, the others directly; the URLs say which."""

from __future__ import annotations

import itertools
import json
import os
import socket
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from rabbitry.commands.setup.addresses import rows
from rabbitry.connections import connect
from rabbitry.controller import programs
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Program, Stack
from tests.unit.shared.stack import stack_document

# Stands in for ssh: notes its words, says what the file `says` has, ends with its standard input.
SSH = """#!/bin/sh
printf '%s\\n' "$@" >"${0%/*}/words"
echo $$ >"${0%/*}/pid"
read -r first <"${0%/*}/says"
sed -i.old 1d "${0%/*}/says"
if [ "$first" = fine ]; then echo Welcome; echo 'rabbitry: the tunnel is there'; cat >/dev/null
else echo "$first" >&2; exit 255; fi
"""


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    environment = Environment("far", tmp_path / "inventory" / "far.yml", tmp_path)
    environment.prepare()
    (tmp_path / "ssh").write_text(SSH, encoding="utf-8")
    (tmp_path / "ssh").chmod(0o755)
    door = {"name": "web1", "ssh": [str(tmp_path / "ssh"), "-p", "22", "me@web1"], "user": "me"}
    document = {"schema": 1, "hosts": [{**door, "state": "entered"}]}
    (environment.state / "access.json").write_text(json.dumps(document), encoding="utf-8")
    return environment


def far(address: str = "127.0.0.1", **ports: int) -> Stack:
    """A stack on the one remote host `web1` that listens on `address`."""
    document: dict[str, Any] = stack_document.document(**ports)
    document["hosts"][0] |= {"name": "web1", "connection": "ssh", "address": "127.0.0.1"}
    for endpoint in (*document["endpoints"].values(), document["apps"][0]["flower"]):
        endpoint |= {"host": address, "on": "web1"}
    return Stack.from_data(document)


@pytest.fixture
def listening() -> Iterator[int]:
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield int(server.getsockname()[1])


def says(environment: Environment, *lines: str) -> None:
    (environment.root / "says").write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")


def test_a_remote_loopback_is_reached_by_one_ssh(environment: Environment) -> None:
    says(environment, "fine")
    with connect.addresses(environment, far()) as addresses:
        assert list(addresses) == ["amqp", "management", "redis", "flower/app"]
        words = (environment.root / "words").read_text(encoding="utf-8").splitlines()
        given = [value for option, value in itertools.pairwise(words) if option == "-L"]
        listens = {name: f"127.0.0.1:{port}:127.0.0.1" for name, (_, port) in addresses.items()}
        assert given == [
            f"{listens[name]}:{port}" for name, port in zip(addresses, (5672, 15672, 6379, 5555), strict=True)
        ]
        assert "-p 22" in " ".join(words) and words[-2] == "me@web1" and "BatchMode=yes" in words


def test_a_tunnel_ends_however_its_block_ends(environment: Environment) -> None:
    says(environment, "fine")
    with pytest.raises(ValueError, match="as it ends"), connect.addresses(environment, far()):
        pid = int((environment.root / "pid").read_text(encoding="utf-8"))
        os.kill(pid, 0)
        raise ValueError("as it ends")
    with pytest.raises(ProcessLookupError):
        os.kill(pid, 0)


def test_a_port_that_was_taken_meanwhile_is_replaced(environment: Environment) -> None:
    says(environment, "bind [127.0.0.1]:40001: Address already in use", "fine")
    with connect.addresses(environment, far()) as addresses:
        assert len(addresses) == 4


def test_a_host_that_lets_nobody_in_is_an_error(environment: Environment) -> None:
    says(environment, "me@web1: Permission denied (publickey).")
    with pytest.raises(StackError) as caught, connect.addresses(environment, far()):
        pass
    assert caught.value.message == "no tunnel to host web1: me@web1: Permission denied (publickey)."
    assert caught.value.hint.endswith("ssh -p 22 me@web1 true")


def test_a_dead_host_cannot_be_reached(environment: Environment) -> None:
    says(environment, "ssh: connect to host web1 port 22: Connection timed out")
    with (
        pytest.raises(StackError, match="host web1 cannot be reached"),
        connect.addresses(environment, far()),
    ):
        pass


def test_an_ssh_that_says_nothing_is_given_up() -> None:
    with (
        pytest.raises(StackError, match="no answer within"),
        programs.background(["sleep", "60"], ready="x", seconds=0.1),
    ):
        pass


def test_what_answers_from_here_needs_no_tunnel(environment: Environment, listening: int) -> None:
    stack = far("0.0.0.0", amqp=listening, management=listening, redis=listening, flower=listening)
    with connect.addresses(environment, stack) as addresses:
        assert set(addresses.values()) == {("127.0.0.1", listening)}
    assert not (environment.root / "words").exists()
    assert connect.tunnel_commands(environment, stack) == []
    assert f"amqp://127.0.0.1:{listening}/app" in rows(stack)[0]


def test_this_machines_own_loopback_needs_none(environment: Environment) -> None:
    with connect.addresses(environment, stack_document.stack()) as addresses:
        assert addresses == {}


def test_the_urls_say_whose_loopback_they_mean(environment: Environment) -> None:
    stack = far()
    assert rows(stack)[0][:3] == ("AMQP", "amqp://127.0.0.1:5672/app", "web1")
    assert stack.where(stack.endpoints.amqp) == "127.0.0.1:5672 on web1"
    ((name, command),) = connect.tunnel_commands(environment, stack)
    assert name == "web1"
    assert (
        command.endswith("-L 5555:127.0.0.1:5555 -p 22 me@web1") and " -N -L 5672:127.0.0.1:5672 " in command
    )


def test_a_host_that_was_never_entered_is_named(environment: Environment) -> None:
    (environment.state / "access.json").unlink()
    with (
        pytest.raises(StackError, match="the ssh command for host web1 is unknown"),
        connect.addresses(environment, far()),
    ):
        pass


def test_a_web_server_has_its_address_and_its_tunnel(environment: Environment) -> None:
    stack = far()
    programs = (
        Program("web", "stack-web", "web1", 8000, "127.0.0.1"),
        Program("feed", "stack-feed", "web1", 0),
    )
    stack = replace(stack, apps=(replace(stack.app, programs=programs),))
    assert rows(stack)[-1][:3] == ("web", "http://127.0.0.1:8000/", "web1")
    assert "-L 8000:127.0.0.1:8000" in connect.tunnel_commands(environment, stack)[0][1]
