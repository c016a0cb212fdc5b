"""Drop-ins and accounts that the stack did not make are named, each once, and its own are not."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.drift import additions

from tests.unit.shared.hosts.proc_files import write


@pytest.mark.parametrize(
    ("name", "is_named"),
    [
        ("stack-worker-a.service.d/override.conf", True),
        ("stack-.service.d/all.conf", True),
        ("redis-server.service.d/limit.conf", True),
        ("redis-server.service", True),
        ("stack-worker-a.service.d/override.conf.off", False),
        ("nginx.service.d/override.conf", False),
    ],
)
def test_files_that_change_a_unit(tmp_path: Path, name: str, is_named: bool) -> None:
    own = {name: f"{name}.service" for name in ("stack-worker-a", "stack-beat")}
    own["redis-server"] = "redis-server.service.d/rabbitry.conf"
    entries = [
        {"kind": "service", "name": service, "supervisor": "systemd", "unit_path": [str(tmp_path / file)]}
        for service, file in own.items()
    ]
    for file in (*own.values(), name):
        write(tmp_path / file, "[Service]")
    found = list(additions.of_units(entries, [tmp_path]))
    assert [one["message"].split("`")[1] for one in found] == [str(tmp_path / name)] * is_named


def test_the_name_of_an_account_is_quoted_in_the_hint() -> None:
    entry = {"host": "127.0.0.1", "port": 6380, "declared": {"tls-port": ["6380"]}}
    (found,) = additions.of_redis(entry, ["a;b"])
    assert found["hint"].startswith("redis-cli -h 127.0.0.1 -p 6380 --tls --askpass ACL DELUSER 'a;b' ")
