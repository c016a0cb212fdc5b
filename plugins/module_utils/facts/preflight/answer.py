"""The types of the facts that the module `probe` returns, and that preflight reads.

This file loads on Python 3.9, which lacks `NotRequired`: keys that may be absent have a class of their own.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, TypedDict

from ...host.machine import Disk, HostName, Memory, System
from ...host.ports import Listener
from ...messages.hints import Note, ProcessNote
from ...network.database_login import DatabaseFault as DatabaseFault
from ...records.ledger_entry import Difference

if TYPE_CHECKING:
    from ...releases.history import InUse


class Seal(TypedDict):
    """The record that the last `up` has finished on the host: its environment, and the digest of
    its inputs.
    """

    env: str
    digest: str


class UnfinishedRun(TypedDict):
    """A Rabbitry command that began on the host and did not complete; `verb` names it. That is the only key
    of `current_run.last` that preflight reads.
    """

    verb: str


class LedgerFacts(TypedDict):
    """The result of comparing the host with its ledgers: what Rabbitry has set up there, and what was changed
    since. `drift.verify.verify` explains each key.
    """

    ours: list[str]
    running: list[str]
    accounts: list[str]
    recorded: dict[str, str]
    vendor: bool
    drift: list[Difference]
    suspicions: list[ProcessNote]
    by_hand: list[ProcessNote]
    standing: list[str]
    in_use: dict[str, InUse]
    additions: list[Note]
    undeclared: list[str]
    redis_users: list[str]
    seal: Seal | None
    env: str
    run: UnfinishedRun | None
    passwords: str


class ModulePython(TypedDict):
    """The version and path of the Python that runs Ansible's modules on the host."""

    version: str
    executable: str


class PackageVersions(TypedDict):
    """The `installed` version of a system package, and the `candidate` that the host could install; each is
    "" when there is none or it is unknown.
    """

    installed: str
    candidate: str


# What stands for a package that the answer lacks.
NO_PACKAGE: PackageVersions = {"installed": "", "candidate": ""}


class AppPython(TypedDict, total=False):
    """The Python interpreter of an application on the host. `version` is like "3.13", or "" when the
    application's account cannot run it.

    Only one that uv would download has `obstacle`: why uv cannot, or "". `writable` is the file or folder by
    which the application's account could change it.
    """

    path: str
    version: str
    obstacle: str
    writable: str


class AppDirectory(TypedDict):
    """Whether an application's directory can be used: `fault` is "" if so, or else the reason, as the end of
    a sentence that begins with the path.
    """

    fault: str


class AppVenv(AppDirectory):
    """An application's virtual environment, with its Python's `version` and {package: version}."""

    version: str
    packages: dict[str, str]


class AppBeat(TypedDict):
    """The scheduler of an application's beat: `table` is the `beat_scheduler` that the app sets, or ""."""

    table: str


class AppAccount(TypedDict):
    """An account that exists: its primary `group`, all its `groups`, and whether Rabbitry has made it."""

    group: str
    groups: list[str]
    is_ours: bool


class AppOnHost(TypedDict, total=False):
    """What the host already has of an application; only the keys that the request asked for are present."""

    python: AppPython
    existing: AppDirectory
    venv: AppVenv
    beat: AppBeat
    account: AppAccount
    # {directory that Rabbitry did not make: its owner}
    owners: dict[str, str]
    # Those of the programs and paths in `needs` that the host does not have.
    lacks: list[str]


class ManagedFault(TypedDict, total=False):
    """Why a managed broker or Redis cannot be used; `managed_logins.login_faults` lists the reasons.

    `database`, `use` and `commands` are only in those of `managed_redis.missing_abilities`.
    """

    server: str
    address: str
    why: str
    text: str
    username: str
    vhost: str
    database: str
    use: str
    commands: str


class _Place(TypedDict):
    port: int
    addresses: list[str]


class Contents(_Place, total=False):
    """Where a server of somebody else listens, and what it shows without a password.

    `addresses` is empty for a stopped one. `keys` is by Redis database, and `database` one without keys.
    `queues` and `messages` are by virtual host, and `user` has permissions on `vhost`. `with_queues` are
    the Redis databases in which Celery has declared queues, and `has_clients` says that one is connected.
    """

    has_password: bool
    keys: dict[str, int]
    database: int
    with_queues: list[str]
    has_clients: bool
    queues: dict[str, int]
    messages: dict[str, int]
    more_vhosts: int
    user: str
    vhost: str


class ForeignServer(TypedDict):
    """A RabbitMQ or Redis that Rabbitry did not set up.

    `evidence` has a sentence for each process or file that the stack's own server would replace. Without any,
    the server only holds a port, and the values after `contents` are empty. `paths` are the files to rename,
    and `suffix` is a free ending for them.
    """

    server: str
    title: str
    package: str
    evidence: list[str]
    contents: Contents
    pids: list[int]
    unit: str
    is_installed: bool
    paths: list[str]
    suffix: str


class Cookie(TypedDict):
    """Facts about the host's RabbitMQ: the `digest` of its Erlang cookie, and the names of the nodes with
    data on the host (`members`).
    """

    digest: str
    members: list[str]


class UnreachablePeer(TypedDict):
    """Another host of the stack that this host cannot reach. `error` is why its address does not resolve, or
    ""; `closed` is {port: why the connection failed}.
    """

    name: str
    address: str
    error: str
    closed: dict[str, str]


class Network(TypedDict):
    """`tls` says of `rabbitmq`, `redis` and RabbitMQ's `cluster`, if they are set up, whether they have TLS.
    `has_address` is whether the host's address in the stack is one of its own.
    """

    tls: dict[str, bool]
    has_address: bool


class _AddedByPreflight(TypedDict, total=False):
    # The least and the most seconds by which the host's clock may be ahead of the controller's.
    ahead: list[float]


class HostFacts(LedgerFacts, HostName, _AddedByPreflight):
    """The answer of the module `probe`. Sizes are in bytes."""

    os: System
    uid: int
    user: str
    python: ModulePython
    container: str
    supervisor: str
    cpus: int
    memory: Memory
    disks: list[Disk]
    layout: dict[str, str]
    package_manager: str
    packages: dict[str, PackageVersions]
    listeners: list[Listener]
    # {port that will be closed: the addresses that are connected}. In JSON the ports become texts.
    clients: dict[int, list[str]]
    # These two are by the label of an application.
    applications: dict[str, AppOnHost]
    databases: dict[str, DatabaseFault]
    # {kind of broker: {queue: number of tasks}}
    tasks_left: dict[str, dict[str, int]]
    limits_memory: bool
    managed: list[ManagedFault]
    strangers: list[ForeignServer]
    # Rabbitry's own services whose ledgers are missing.
    unrecorded: list[str]
    # {server: whether it has data on the host}
    data: dict[str, bool]
    cookie: Cookie | None
    permits_deprecated: bool
    needs_quorum: bool
    peers: list[UnreachablePeer]
    network: Network
    time: float
    seconds: float
