"""The projects of this folder, and a host that has them, the installed command and the servers."""

from __future__ import annotations

import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest
from uv import find_uv_bin

from tests.support import wait
from tests.support.hosts import Host
from tests.support.lived_in import neighbours
from tests.support.released.tool import wheel

HERE, THERE = Path(__file__).parent, "/srv/as_typed"
CASES = {
    path.parent.name: tomllib.loads(path.read_text()) for path in sorted(HERE.glob("projects/*/case.toml"))
}
RABBITRY, UV, OWN = "/root/.local/bin/rabbitry", "/srv/uv", "/srv/venv"

VARIABLES = {"UV_SYSTEM_CERTS": "1", "UV_PYTHON_DOWNLOADS": "never", "LANG": "C.UTF-8", "TERM": "dumb"}


@pytest.fixture(scope="module")
def host(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Host]:
    host = Host.start("trixie", "systemd", label="as-typed")
    try:
        built = wheel(tmp_path_factory.mktemp("tool") / "wheel")
        host.copy_in(built, f"/srv/{built.name}")
        # uv takes a fraction of the time of pip.
        host.copy_in(Path(find_uv_bin()), UV)
        host.run([UV, "tool", "install", "-q", f"/srv/{built.name}"], env=VARIABLES, seconds=300)
        host.copy_in(HERE, THERE)
        host.copy_in(Path(wait.__file__), f"{THERE}/wait.py")
        host.run([UV, "venv", "-q", OWN], env=VARIABLES)
        host.run("mkdir shop")
        servers = [RABBITRY, "up", "--servers-only", "--yes", "--default-logins"]
        host.run(servers, cwd="/root/shop", env=VARIABLES, seconds=600)
        neighbours.send_tasks(host, "amqp://guest:guest@localhost/%2F", *neighbours.IN_RABBITMQ)
        neighbours.send_tasks(host, "redis://localhost:6379/0", "gazette")
        yield host
    finally:
        host.remove()
