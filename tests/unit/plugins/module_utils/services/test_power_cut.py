"""A server starts again after a power cut, and data that could be somebody's is never touched for that."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services import power_cut

from tests.unit.shared.hosts.service_machine import machine

__all__ = ["machine"]

COMMAND = b"*1\r\n$4\r\nP\0\0G\r\n"


class Server:
    """A service that fails for as long as its file `node/schema` is empty, or while it `is_broken`."""

    def __init__(self, machine):
        self.machine, self.data, self.is_broken = machine, machine.folder / "data", False
        self.data.mkdir()
        machine.hand.on_look = self.look

    def look(self):
        schema = self.data / "node/schema"
        if self.is_broken and not schema.exists():
            self.write("node/begun", b"")
        if self.is_broken or (schema.exists() and not schema.read_text()):
            self.machine.hand.set("server", state="failed", pid=0)

    def write(self, name, content):
        (self.data / name).parent.mkdir(exist_ok=True)
        (self.data / name).write_bytes(content)
        return self.data / name

    def up(self, *, wait=True, check=False):
        run, services = self.machine.converge(check), [self.machine.service("server")]
        data = {"service": "server", "path": str(self.data), "appended": ["*.aof"], "first_start": ["node"]}
        with power_cut.mended(run, services, data):
            run.start(services, {}, restart=False, prune=True)
        if wait and not check:
            run.wait(services)
        return run.outcome

    @property
    def set_aside(self):
        return [str(path.relative_to(path.parents[1])) for path in self.data.glob("unfinished-*/*/*")]


@pytest.fixture
def server(machine):
    return Server(machine)


@pytest.mark.parametrize("zeros", [1, power_cut.BLOCK - len(COMMAND), power_cut.BLOCK, 3 * power_cut.BLOCK])
@pytest.mark.parametrize("data", [COMMAND, b""])
def test_zeros_at_the_end_are_cut_off_once(server, data, zeros):
    path, other = server.write("1.aof", data + bytes(zeros)), server.write("1.rdb", bytes(zeros))
    assert str(path) in server.up(check=True).paths and len(path.read_bytes()) == len(data) + zeros
    assert f"`{path}` ended in zero bytes" in server.up().notes[0]
    assert (path.read_bytes(), other.read_bytes()) == (data, bytes(zeros))
    assert not server.up().changed


def test_the_file_of_a_running_server_stays(server):
    server.up()
    path = server.write("1.aof", COMMAND[:10])
    assert not server.up().changed and path.read_bytes() == COMMAND[:10]


def test_no_link_is_followed(server):
    target = server.write("other", bytes(5))
    (server.data / "1.aof").symlink_to(target)
    assert not server.up().notes and target.read_bytes() == bytes(5)


def test_a_first_start_that_was_cut_begins_anew(server):
    server.up(wait=False)
    server.write("node/schema", b"")
    assert server.up(check=True).changed and not server.set_aside
    outcome = server.up()
    assert not outcome.faults and "never finished its first start" in outcome.notes[0]
    assert server.set_aside == ["node/schema"]
    assert not server.up().changed


def test_a_first_start_that_ended_unseen_keeps_its_data(server):
    server.up(wait=False)
    server.write("node/schema", b"whole")
    assert not server.up(wait=False).changed
    server.is_broken = True
    assert server.up().faults and not server.set_aside


def test_the_data_of_a_server_that_was_ready_stays(server):
    server.up()
    server.write("node/schema", b"")
    assert server.up().faults and not server.set_aside


def test_data_from_before_the_first_start_stays(server):
    server.write("node/schema", b"")
    assert server.up().faults and server.up().faults and not server.set_aside


def test_a_server_that_fails_without_its_files_too_keeps_them(server):
    server.up(wait=False)
    schema = server.write("node/schema", b"whole")
    server.is_broken = True
    outcome = server.up()
    assert [fault.service for fault in outcome.faults] == ["server"] and not outcome.notes
    assert sorted(server.data.rglob("*")) == [schema.parent, schema] and schema.read_bytes() == b"whole"
