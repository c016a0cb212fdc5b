"""What every package manager can do."""

from __future__ import annotations

import os
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

NO_LOG = Path(os.devnull)


class Manager:
    """The base class for package managers; `log` is the file for the output of their programs.

    Names are plain ones; `install` and `fetch` also take `name=version`.
    """

    def __init__(self, log: Path = NO_LOG) -> None:
        self.log = log

    def installed(self) -> Mapping[str, str]:
        """{name: version} of the installed packages; takes milliseconds."""
        raise NotImplementedError

    def provided(self, names: Collection[str]) -> set[str]:
        """The package names among `names` that an installed package with another name provides."""
        raise NotImplementedError

    def present(self) -> set[str]:
        """Names of the installed packages, including those whose installation was interrupted."""
        return set(self.installed())

    def states(self) -> Mapping[str, str]:
        """{name: state} of all packages; `config-files` means that only configuration is left."""
        return dict.fromkeys(self.installed(), "installed")

    def install(self, names: Sequence[str], sources: Sequence[Path] = ()) -> None:
        """Install packages and their dependencies. Raises PackageError.

        `sources` are files; the metadata of repositories in them is fetched first.
        """
        raise NotImplementedError

    def reinstall(self, names: Sequence[str]) -> None:
        """Write the files of installed packages again, in their present version. Raises PackageError."""
        raise NotImplementedError

    def fetch(self, names: Sequence[str], sources: Sequence[Path] = ()) -> None:
        """Download the named packages without installing them; the metadata of the repository files `sources`
        is fetched first. Raises PackageError, as `install` would.
        """
        raise NotImplementedError

    def newest(self, names: Sequence[str], aside: Path | None) -> Mapping[str, str]:
        """Fetch the package lists, into the directory `aside` if that is given, and return {name: version
        that an upgrade would install} for the named packages.

        With `aside` they go to that directory, and the host's own are not changed. Raises PackageError, also
        when one of the host's sources cannot be reached.
        """
        raise NotImplementedError

    def newly_installed(self, said: str) -> set[str]:
        """Names of the packages that the package manager's output `said` reports as installed."""
        raise NotImplementedError

    def needed_by_others(self, names: Sequence[str]) -> dict[str, str]:
        """{name: reason} of the named packages that other installed packages depend on."""
        raise NotImplementedError

    def purge(self, names: Sequence[str], keep_configuration: Sequence[str] = ()) -> None:
        """Remove exactly the named packages, with their configuration files unless they are in
        `keep_configuration`. Raises PackageError.
        """
        raise NotImplementedError

    def owned_paths(self, name: str) -> set[str]:
        """Paths of an installed package's files."""
        raise NotImplementedError

    def files(self, name: str) -> set[str]:
        """Paths of all that an installed package has brought."""
        return self.owned_paths(name)

    def overridden(self) -> set[str]:
        """Paths that an administrator has told the package manager to treat otherwise."""
        return set()

    def programs(self, name: str) -> set[str]:
        """Paths of an installed package's programs."""
        return {path for path in self.owned_paths(name) if Path(path).parent.name in ("bin", "sbin")}

    def manual(self) -> set[str]:
        """Names of the installed packages that somebody has asked for; the others came as dependencies."""
        raise NotImplementedError

    def held(self) -> set[str]:
        """Names of the packages that somebody has told the package manager to leave as they are."""
        return set()

    def purge_script(self, name: str) -> str:
        """Text of the script that runs when an installed package is purged; "" without one."""
        return ""

    def scripts(self, name: str) -> str:
        """Text of an installed package's scripts, which create directories and accounts; "" without any."""
        return ""

    def traces_of(self, source: Path) -> list[Path]:
        """Paths of the manager's cached metadata for the repositories in the file `source`; [] for none."""
        return []
