"""The shapes of an entry in a ledger, and of a host's difference from one."""

from __future__ import annotations

from typing import Any, TypedDict

# The kind of a Difference about a folder that is not Rabbitry's, and that a service cannot enter.
CLOSED = "closed"
MISSING, PERMISSIONS = "missing", "permissions"


class Original(TypedDict, total=False):
    """The owner and mode of a path before Rabbitry, and the name under which a file's content is kept."""

    mode: str
    uid: int
    gid: int
    sha256: str


class StandardOptions(TypedDict, total=False):
    """The owners and modes that files in a directory tree must have."""

    user: str
    group: str
    also: list[str]
    directory_mode: str
    file_mode: str
    directory_least: str
    file_least: str


class RuleOptions(StandardOptions, total=False):
    """The owners and modes for those paths in a directory tree that match the pattern `name`."""

    name: str


class TreeOptions(StandardOptions, total=False):
    """A directory tree with the owners and modes that its files must have, as given to the module `place`."""

    path: str
    rules: list[RuleOptions]
    guarded: bool
    user_data: bool
    depth: int


class Facts(TreeOptions, total=False):
    """The fields of a ledger entry besides its kind and name; the kind decides which of them it has."""

    created: bool
    # Files, directories and links. The `original` of a link is its earlier target.
    mode: str
    sha256: str
    secret: bool
    # The declared names in a file that keeps those that somebody has added.
    listed: list[str]
    data: bool
    target: str
    original: Original | str
    # Packages, and the accounts and directories that they bring.
    version: str
    by: str
    keep_configuration: bool
    # Whether the installation marked the package as requested, and not as a dependency.
    manual: bool
    # A package's directory: the paths that the installation created there, and those that were there before.
    content: list[str]
    found: dict[str, Original]
    # Releases, environments and the broker's definitions.
    digest: str
    url: str
    names: dict[str, list[list[str]]]
    # The broker's users and permissions that are no longer declared, and not yet deleted.
    former: dict[str, list[list[str]]]
    # A block in a shell's startup file: the line ends that were put before it.
    glue: str
    # Whether its user has asked for it by `fix`, so that no variable names them.
    asked: bool
    # The further groups to which Rabbitry has added a user.
    joined: list[str]
    # Labels of SELinux.
    type: str
    # Services. `definition` are the role's variables, which `Service.from_vars` checks.
    supervisor: str
    unit_path: list[str]
    watch: list[str]
    definition: dict[str, Any]
    # The data directory of a service that began without data, until the service is ready.
    first_start: str
    # A server's data: the patterns of its names, the names that it `holds`, and `since` when.
    patterns: list[str]
    holds: list[str]
    since: float
    # Its folders in which the kernel flushes each write.
    synchronous: list[str]
    # A packaged unit of systemd, as it was before Rabbitry.
    enabled: bool
    # The settings of Redis. `declared` are {setting: values} here, and a list of names for plugins.
    host: str
    port: int
    declared: Any
    replicates: bool
    default_login: bool
    acl: str
    # The broker's plugins.
    running: list[str]


class Entry(Facts):
    """A ledger's record of one file, account, package or other thing that Rabbitry put or found on a host."""

    kind: str
    name: str


class Missing(str):
    """The sentence of a Difference about a path, a package or data that is gone or empty."""


class WrongPermissions(str):
    """The sentence of a Difference about an owner or a mode."""


class _Damage(TypedDict, total=False):
    # MISSING or PERMISSIONS, for a difference of these two sorts.
    damage: str


class Difference(_Damage):
    """A thing on the host that differs from its entry in the ledger of the role `owner`; `why` says how."""

    owner: str
    kind: str
    name: str
    why: str


def difference(owner: str, kind: str, name: str, why: str) -> Difference:
    """A Difference, whose `damage` follows from the class of its sentence."""
    found = Difference(owner=owner, kind=kind, name=name, why="".join(why))
    if isinstance(why, (Missing, WrongPermissions)):
        found["damage"] = MISSING if isinstance(why, Missing) else PERMISSIONS
    return found
