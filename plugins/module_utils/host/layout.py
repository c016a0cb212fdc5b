"""Where things are on this platform and who owns them: the one place that tells Linux from macOS."""

from __future__ import annotations

import grp
import os
import platform
import pwd
import re
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import TypedDict

# Homebrew's own prefixes by architecture; a Mac may have both, one of them for Rosetta.
PREFIXES = {"arm64": "/opt/homebrew", "x86_64": "/usr/local"}
# A keg, and in that of Python the framework, whose `bin` the keg's own `bin` links to.
KEG = re.compile(r"/Cellar/([^/]+)/[^/]+/(?:Frameworks/Python\.framework/Versions/[^/]+/(?=bin/))?")
# The names of the directories of RabbitMQ and Redis below /etc, /var/lib and /var/log: {name: its role}.
SERVERS = {"rabbitmq": "rabbitmq", "redis": "redis", "valkey": "redis"}
# The module of the application that runs until the user names one.
SAMPLE_MODULE = "sample"
# The end of the name of a service that stands in for another during a deployment, and shares its log file.
TEMPORARY = ".temporary"


# Not kw_only: the probe also runs on Pythons older than 3.10, to say so.
class Owner(TypedDict):
    """The names of a user and a group."""

    user: str
    group: str


@dataclass(frozen=True)
class Layout:
    """The directories that Rabbitry uses on a platform, and their owner. Paths are absolute and plain text,
    so that they can be Ansible facts.

    `user` and `group` are who everything belongs to and runs as; empty where each service has an account of
    its own and root owns the rest. `prefix` is Homebrew's, `agents` the directory of launchd's property
    lists; both are empty on Linux.
    """

    system: str = "Linux"
    home: str = "/opt/rabbitry"
    configuration: str = "/etc/rabbitry"
    state: str = "/var/lib/rabbitry"
    logs: str = "/var/log/rabbitry"
    run: str = "/run/rabbitry"
    user: str = ""
    group: str = ""
    prefix: str = ""
    user_home: str = ""
    agents: str = ""

    @property
    def libexec(self) -> str:
        """The directory of the programs that services share."""
        return f"{self.home}/libexec"

    @property
    def owner(self) -> Owner:
        """The user and the group that own Rabbitry's files: root on Linux, the layout's user on macOS."""
        return {"user": self.user or pwd.getpwuid(0).pw_name, "group": self.group or grp.getgrgid(0).gr_name}

    @property
    def disks(self) -> tuple[str, str]:
        """The two directories that need disk space: where packages are unpacked, and where data grows."""
        return (self.prefix, f"{self.prefix}/var") if self.prefix else ("/usr", "/var/lib")

    @property
    def parents(self) -> tuple[str, ...]:
        """The directories in which packages create directories of their own, relative to `/`."""
        if not self.prefix:
            return ("etc", "var/lib", "var/log", "var/cache", "var/spool")
        return tuple(f"{self.prefix[1:]}/{folder}" for folder in ("etc", "var/lib", "var/db", "var/log"))

    def facts(self) -> dict[str, str]:
        """The layout's fields and `libexec`, as a dictionary for Ansible facts."""
        return {**asdict(self), "libexec": self.libexec}


LINUX = Layout()


def darwin(prefix: str, user: str, group: str, user_home: str) -> Layout:
    """The layout for macOS: all paths are below Homebrew's prefix or the user's home, and none is root's."""
    return Layout(
        system="Darwin",
        home=f"{prefix}/var/rabbitry",
        configuration=f"{prefix}/etc/rabbitry",
        state=f"{prefix}/var/lib/rabbitry",
        logs=f"{prefix}/var/log/rabbitry",
        run=f"{prefix}/var/run/rabbitry",
        user=user,
        group=group,
        prefix=prefix,
        user_home=user_home,
        agents=f"{user_home}/Library/LaunchAgents",
    )


def _has_brew(prefix: Path) -> bool:
    try:
        return (prefix / "bin/brew").exists()
    except PermissionError:  # `doctor` names the closed folder; one of another account is not our Homebrew
        return os.access(prefix.parent, os.X_OK) and prefix.stat().st_uid == os.getuid()


def homebrew(machine: str, root: Path = Path("/")) -> str:
    """Homebrew's prefix for the architecture `machine`, or the other prefix if only that has a Homebrew."""
    own = PREFIXES.get(machine, PREFIXES["arm64"])
    there = [candidate for candidate in (own, *PREFIXES.values()) if _has_brew(root / candidate[1:])]
    return there[0] if there else own


def stable_path(path: str) -> str:
    """Rewrite a path in a Homebrew keg to use the formula's link in `opt`, which survives `brew upgrade`.

    Any other path is returned as it is.
    """
    return KEG.sub(r"/opt/\1/", path, count=1)


def of(system: str) -> Layout:
    """The layout of a system (`Linux`, `Darwin`) for the account that this process runs as."""
    if system != "Darwin":
        return LINUX
    account = pwd.getpwuid(os.getuid())
    try:
        group = grp.getgrgid(account.pw_gid).gr_name
    except KeyError:
        group = str(account.pw_gid)
    return darwin(homebrew(platform.machine()), account.pw_name, group, account.pw_dir)


HERE = of(platform.system())
# Begins a hint that needs the rights of the stack's owner, who on a Mac is the user.
SUDO = "" if HERE.user else "sudo "


def is_darwin() -> bool:
    """Whether this host is a Mac."""
    return HERE.system == "Darwin"


def user_here(name: str, here: Layout = HERE) -> str:
    """The user to use on this platform for `name`: on macOS the layout's owner replaces `root`."""
    return here.owner["user"] if name == "root" and here.system == "Darwin" else name


def group_here(name: str, here: Layout = HERE) -> str:
    """The group to use on this platform for `name`: on macOS the owner's group replaces `root`."""
    return here.owner["group"] if name == "root" and here.system == "Darwin" else name
