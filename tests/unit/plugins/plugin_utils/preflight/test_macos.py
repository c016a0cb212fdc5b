"""A Mac is judged as one: never as root, by Homebrew's places, with commands that exist there."""

from __future__ import annotations

from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.facts import host_facts
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.host import judge

from tests.unit.shared.preflight.existing_servers import REDIS
from tests.unit.shared.stack.healthy_model import SEEN, WANTED, system_with

MAC: dict[str, Any] = {
    **SEEN,
    "os": system_with(
        {"system": "Darwin", "id": "macos", "version": "15.1", "name": "macOS 15.1", "like": []}
    ),
    "uid": 501,
    "user": "ann",
    "supervisor": "launchd",
    "package_manager": "brew",
    "layout": layout.darwin("/opt/homebrew", "ann", "staff", "/Users/ann").facts(),
    "disks": [
        {"path": path, "device": 1, "free": 10 * 2**30} for path in ("/opt/homebrew", "/opt/homebrew/var")
    ],
}


def faults(**changes: Any) -> list[tuple[str, str]]:
    return [(fault.message, fault.hint) for fault in judge({**MAC, **changes}, WANTED)[0]]


def test_a_healthy_mac_is_only_noted() -> None:
    found, notes = judge(MAC, WANTED)
    assert found == [] and len(notes) == 1 and "macOS 15.1" in notes[0]


def test_root_is_refused_there() -> None:
    ((message, hint),) = faults(uid=0, user="root")
    assert "Homebrew refuses to run as root" in message and hint.startswith("./inv up ")


def test_an_old_mac_is_refused() -> None:
    ((message, hint),) = faults(os={**MAC["os"], "version": "14.6", "name": "macOS 14.6"})
    assert "macOS 14.6, which is not supported (Homebrew has no packages for it)" in message
    assert hint == "sw_vers"


def test_a_mac_that_carries_the_stack_already_is_not_refused() -> None:
    there = {"packages": {"rabbitmq-server": {"installed": "4.3.1", "candidate": ""}}}
    there |= {"os": {**MAC["os"], "version": "14.6", "architecture": "x86_64"}}
    there |= {"seal": {"env": "local", "digest": ""}}
    found, (note,) = judge({**MAC, **there}, WANTED)
    assert found == [] and "which is not supported (Homebrew has no packages for it)" in note


def test_an_intel_mac_is_refused() -> None:
    ((message, hint),) = faults(os={**MAC["os"], "architecture": "x86_64"})
    assert "Homebrew has no Erlang for these any more: Apple silicon is needed" in message
    assert "`ansible_python_interpreter: /opt/homebrew/bin/python3` for web1" in hint


def test_valkey_keeps_redis_out() -> None:
    there = {"valkey": {"installed": "9.2.1", "candidate": ""}}
    ((message, hint),) = faults(packages={**MAC["packages"], **there})
    assert "has the formula `valkey`" in message and "brew uninstall valkey" in hint


def test_an_old_python_has_brews_remedy() -> None:
    ((_, hint),) = faults(python={"version": "3.9.6", "executable": "/usr/bin/python3"})
    assert hint.startswith("/opt/homebrew/bin/brew install python@")


def test_a_stranger_is_moved_aside_below_the_prefix() -> None:
    stranger = {**REDIS, "package": "redis", "paths": ["/opt/homebrew/var/db/redis/dump.rdb"]}
    ((_, hint),) = faults(strangers=[stranger])
    assert hint.startswith("use it")
    assert "brew services stop redis && sh -c 'for path in /opt/homebrew/var/db/redis/dump.rdb;" in hint
    assert "sudo" not in hint and "apt" not in hint


def test_space_is_counted_below_the_prefix() -> None:
    disks = [{"path": path, "device": 1, "free": 2**20} for path in ("/opt/homebrew", "/opt/homebrew/var")]
    ((message, _),) = faults(disks=disks)
    assert "/opt/homebrew" in message


def test_later_plays_know_its_layout() -> None:
    facts = host_facts(MAC, {"stale": True})
    assert facts["os_family"] == "Darwin"
    assert facts["rabbitry"]["layout"]["home"] == "/opt/homebrew/var/rabbitry"
