"""The checks that differ on a Mac: the account, the processor, and what Homebrew has installed."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.facts.preflight.answer import NO_PACKAGE, HostFacts
from ...module_utils.host.layout import PREFIXES
from ..fault import Fault


def is_mac(seen: HostFacts) -> bool:
    """Whether the probed host is a Mac."""
    return bool(seen["os"]["system"] == "Darwin")


def package_and_data_directories(seen: HostFacts) -> tuple[str, str]:
    """Return the host's two directories that need disk space: (for installed packages, for the services'
    data).
    """
    prefix = seen["layout"]["prefix"]
    return (prefix, f"{prefix}/var") if prefix else ("/usr", "/var/lib")


def judge_account(seen: HostFacts, host: str) -> Iterator[Fault]:
    """Yield a fault if tasks run as root on a Mac, because Homebrew runs only as the user who owns it."""
    if seen["uid"] == 0:
        message = f"on host {host} Ansible runs as root, but Homebrew refuses to run as root"
        hint = f"./inv up   # without sudo; a Mac behind ssh: `ansible_become: false` for {host}"
        yield Fault(message, hint)


def judge_processor(seen: HostFacts, host: str) -> Iterator[Fault]:
    """Yield a fault if a Mac without RabbitMQ has an Intel processor or a Python built for Intel, because
    Homebrew has no Erlang for Intel any more.
    """
    installed = seen["packages"].get("rabbitmq-server", NO_PACKAGE)["installed"]
    if seen["os"]["architecture"] == "x86_64" and not installed:
        interpreter = f"{PREFIXES['arm64']}/bin/python3"
        yield Fault(
            f"host {host} has a Python for Intel Macs at {seen['python']['executable']}, and Homebrew has no "
            "Erlang for these any more: Apple silicon is needed",
            f"write `ansible_python_interpreter: {interpreter}` for {host}   # on Apple silicon",
        )


def judge_formulae(seen: HostFacts, host: str, groups: tuple[str, ...]) -> Iterator[Fault]:
    """A fault for the formula `valkey`, which has the same programs as `redis` and so conflicts with it."""
    packages = seen["packages"]
    installed = {name: packages.get(name, NO_PACKAGE)["installed"] for name in ("valkey", "redis-server")}
    # A Valkey that is in use has a fault of its own.
    is_used = any(server["package"] == "valkey" for server in seen["strangers"])
    if "backends" in groups and installed["valkey"] and not installed["redis-server"] and not is_used:
        message = f"host {host} has the formula `valkey`, which prevents Homebrew from installing `redis`"
        yield Fault(message, "brew services stop valkey; brew uninstall valkey   # its data stays")
