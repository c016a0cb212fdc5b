"""What the stack needs of one host."""

from dataclasses import dataclass

from ...module_utils.in_application.named_brokers import Named
from .ports import WantedPort


@dataclass(frozen=True, kw_only=True)
class Wanted:
    """What the stack needs of one host, such as free ports, disk space and memory; preflight compares it with
    the host's probed facts.

    `home` is the applications' directory ("": the platform's default), `apps` their number. `vendor_version`
    is the release from RabbitMQ's vendor ("": the distribution's). `rebuilds` says whether the broker is set
    up anew, `upgrades` whether packages are upgraded. `disk_limit` is the broker's free-space alarm in bytes,
    `processes` the number of all workers' processes (0: one for each processor).
    """

    host: str
    env: str
    groups: tuple[str, ...]
    ports: tuple[WantedPort, ...] = ()
    home: str = ""
    apps: int = 1
    vendor_version: str = ""
    rebuilds: bool = False
    upgrades: bool = False
    disk_limit: int = 0
    processes: int = 0
    # Bytes of the release that `deploy` brings without the playbook.
    releases: int = 0
    # The ports that listen beyond loopback, and for firewalld the addresses of the stack's other hosts.
    reachable: tuple[int, ...] = ()
    others: tuple[str, ...] = ()
    # Brokers in containers.
    nodes: int = 1
    # The Erlang cookie of a cluster; "" when there is none to compare.
    cookie: str = ""
    # The workers and programs with a `memory_limit`, as messages name them.
    limited: tuple[tuple[str, str], ...] = ()
    # The same for `unit_options`.
    with_units: tuple[tuple[str, str], ...] = ()
    # For hints: the command that adds `{line}` to the stack's variables ("": there is none), the folder of
    # the passwords, the command that runs another one on the host ("": it is this machine), and the address
    # by which other hosts of the stack reach it ("": there are none).
    add_variable: str = ""
    secrets: str = ""
    ssh: str = ""
    address: str = ""
    # The addresses on this host that the project's files give to its broker and to its results.
    own_brokers: tuple[Named, ...] = ()
    own_backends: tuple[Named, ...] = ()
    is_redis_broker: bool = False
