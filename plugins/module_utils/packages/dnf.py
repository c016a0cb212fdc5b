"""Installs and removes rpm packages by dnf, without questions."""

from __future__ import annotations

import configparser
import re
from collections.abc import Sequence
from pathlib import Path

from ..host import downloads, programs
from . import errors, pins
from .errors import PackageError, failure, quoted
from .rpm import Rpm

OPTIONS = (
    "--assumeyes",
    "--setopt=install_weak_deps=False",
    "--setopt=timeout=30",
    "--setopt=retries=2",
    "--setopt=clean_requirements_on_remove=False",  # remove only the named packages
)
# The caches of dnf 4 and dnf 5.
CACHES = (Path("/var/cache/dnf"), Path("/var/cache/libdnf5"))
# dnf 5 adds no line break to each answer, as dnf 4 does.
QUERY = "%{name} %{epoch}:%{version}-%{release}\n"
_ANSWER = re.compile(r"^(\S+) (\d+:\S+)$", re.MULTILINE)
# dnf 4 says ` Installing : foo-1-1.noarch  1/2`, dnf 5 `[1/2] Installing foo-0:1-1.noarch`.
_INSTALLING = re.compile(r"Installing\s*:?\s+(\S+)-(?:\d+:)?[^-\s:]+-[^-\s]+\.\w+(?=\s|$)")
# dnf 5 shortens long names in those lines, so the table of planned changes is read too.
_TABLE = re.compile(r"^ (\S+) +(?:noarch|x86_64|aarch64|i686|ppc64le|s390x) ", re.MULTILINE)
_COMPLAINT = re.compile(r"^(?:Error: |Problem(?: \d+)?: | - |\s*- )?(.*\S)")
# RabbitMQ's instructions name this key for its repository of Erlang, beside the one that the role includes.
ERLANG_KEY = (
    "https://github.com/rabbitmq/signing-keys/releases/download/3.0/"
    "cloudsmith.rabbitmq-erlang.E495BB49CC4BBE5B.key"
)
HINTS = (
    (
        re.compile(r'(?:Public key for |Failing package is: |PGP check for package ")erlang-\d'),
        f"sudo rpm --import {ERLANG_KEY}   # if Erlang comes from RabbitMQ's repository",
    ),
    (
        re.compile(
            r"(?:Public key|GPG key).*(?:not installed|not match|incorrect|invalid)|gpgcheck|GPG check FAILED"
        ),
        "rpm -qa 'gpg-pubkey*' --qf '%{SUMMARY}\\n'   # signed with another key than the one given",
    ),
    (
        re.compile(r"(?:Unable to find a match|No match for argument): rabbitmq-server"),
        "dnf --showduplicates list rabbitmq-server",
    ),
    (
        re.compile(r"(?:Unable to find a match|No match for argument): (\S+)"),
        r"dnf --showduplicates list \1   # EPEL has it on RHEL: sudo dnf install epel-release",
    ),
    (re.compile(r"No space left on device|needs? [\d.]+\s*[KMG]?B more space"), "df -h / /var /usr"),
    (
        re.compile(r"Failed to download metadata|Cannot download|Could not resolve host"),
        "dnf --refresh repolist -v",
    ),
    (re.compile(r"lock.*held by|Waiting for process with pid (\d+)"), "ps -C dnf -o pid,user,etime,args"),
    (re.compile(r"superuser privileges|root privileges"), "sudo -v"),
)


def spec(name: str) -> str:
    """Convert `name=version` to dnf's notation; a version without a release matches all its releases."""
    package, version = pins.split(name)
    if not version:
        return name
    return f"{package}-{version}" if "-" in version else f"{package}-{version}*"


def reason_of(line: str) -> str:
    """The reason in an error line of dnf's output; "" for any other line."""
    if not line.startswith(("Error:", "Error ", "Problem")) and "FAILED" not in line:
        return ""
    match = _COMPLAINT.match(line)
    return match.group(1) if match and match.group(1) != "Error:" else ""


class Dnf(Rpm):
    """The package manager of the Red Hat family; it runs dnf and rpm. It was tried only with dnf 4 on Debian,
    never on a system of that family.
    """

    def newly_installed(self, said: str) -> set[str]:
        return {*_INSTALLING.findall(said), *_TABLE.findall(said)}

    def manual(self) -> set[str]:
        # Not through `_run`, whose log says what an installation has added.
        query = ["dnf", "--disablerepo=*", "repoquery", "--userinstalled", f"--queryformat={QUERY}"]
        said = programs.run(query, env={**downloads.environment(), "LC_ALL": "C.UTF-8"}).stdout
        return {name for name, _ in _ANSWER.findall(said)}

    def traces_of(self, source: Path) -> list[Path]:
        """dnf's cached metadata of the repositories in a .repo file."""
        names = sections(source)
        return [path for cache in CACHES for name in names for path in sorted(cache.glob(f"{name}-*"))]

    def _run(self, *command: str) -> tuple[bool, str]:
        environment = {**downloads.environment(), "LC_ALL": "C.UTF-8"}
        return errors.run(["dnf", *OPTIONS, *command], environment, self.log)

    def newest(self, names: Sequence[str], aside: Path | None) -> dict[str, str]:
        options = (f"--setopt=cachedir={aside}",) if aside else ()
        query = ("repoquery", "--upgrades", "--latest-limit=1", f"--queryformat={QUERY}", *names)
        done, said = self._run(*options, "--refresh", *query)
        if not done:
            raise failure("the metadata of the repositories cannot be fetched", said, reason_of, HINTS)
        return {name: version.removeprefix("0:") for name, version in _ANSWER.findall(said)}

    def install(self, names: Sequence[str], sources: Sequence[Path] = (), *options: str) -> None:
        """Install packages (`name` or `name=version`) and their dependencies. Raises PackageError.

        The metadata of the .repo files among `sources` is fetched first.
        """
        if repositories := [name for path in sources for name in sections(path)]:
            chosen = [f"--repo={name}" for name in repositories]
            done, said = self._run("--refresh", *chosen, "--setopt=skip_if_unavailable=False", "makecache")
            if not done:
                raise failure(f"{quoted(map(str, sources))} cannot be used", said, reason_of, HINTS)
        done, said = self._run("install", *options, *map(spec, names))
        if not done:
            raise failure(
                f"{errors.packages_to_blame(names, said)} cannot be installed", said, reason_of, HINTS
            )

    def reinstall(self, names: Sequence[str]) -> None:
        done, said = self._run("reinstall", *names)
        if not done:
            raise failure(f"{quoted(names)} cannot be installed again", said, reason_of, HINTS)

    def fetch(self, names: Sequence[str], sources: Sequence[Path] = ()) -> None:
        self.install(names, sources, "--downloadonly")

    def purge(self, names: Sequence[str], keep_configuration: Sequence[str] = ()) -> None:
        """Remove exactly the named packages with their changed configuration files; the packages in
        `keep_configuration` keep these files.

        Raises PackageError, also when another package depends on one of them.
        """
        if kept := self.needed_by_others(names):
            name, why = next(iter(kept.items()))
            raise PackageError(f"`{name}` cannot be removed: {why}", f"rpm -e --test {name}")
        saved = [
            path.with_name(f"{path.name}.rpmsave")
            for name in names
            if name not in keep_configuration
            for path in self.configuration(name)
        ]
        before = {path for path in saved if path.exists()}
        done, said = self._run("remove", *names)
        if not done:
            raise failure(f"{quoted(names)} cannot be removed", said, reason_of, HINTS)
        for path in saved:
            if path not in before and path.is_file() and not path.is_symlink():
                path.unlink()


def sections(source: Path) -> list[str]:
    """Names of the repositories in a .repo file; [] for any other file."""
    if source.suffix != ".repo" or not source.exists():
        return []
    parser = configparser.ConfigParser(interpolation=None)
    parser.read(source, encoding="utf-8")
    return parser.sections()
