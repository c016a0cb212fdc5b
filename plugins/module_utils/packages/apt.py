"""Installs and purges Debian packages by apt-get, without questions."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from ..host import downloads
from ..records.current_run import WAITING
from . import apt_locks, errors, pins, series_pins
from .base_manager import NO_LOG
from .dpkg import Dpkg
from .errors import PackageError, quoted
from .versions import CANDIDATE

LISTS = Path("/var/lib/apt/lists")


def list_name(uri: str) -> str:
    """The prefix of the file names under which apt stores a repository's package lists: the URI without its
    scheme, with `_` for `/` and `%5f` for `_`.
    """
    place = re.sub(r"^[a-z+]+:(?://(?:[^/@]*@)?)?", "", uri.rstrip("/"))
    return re.sub(r"[_%~ ]", lambda found: f"%{ord(found[0]):02x}", place).replace("/", "_")


OPTIONS = (
    "-oDPkg::Lock::Timeout=0",  # whatever the host has set: apt_locks.py waits, and says so
    "-oDpkg::Options::=--force-confdef",
    "-oDpkg::Options::=--force-confold",  # keep configuration files that were written before
    "-oDpkg::Use-Pty=0",
    "-oAcquire::Retries=2",
    "-oAcquire::http::Timeout=30",
)
HALF_INSTALLED_TOO = "-oDpkg::Options::=--force-remove-reinstreq"
ENVIRONMENT = {
    "DEBIAN_FRONTEND": "noninteractive",
    "LC_ALL": "C.UTF-8",
    "LANGUAGE": "C",
    "NEEDRESTART_SUSPEND": "1",
    "APT_LISTCHANGES_FRONTEND": "none",
}
STALE = re.compile(
    r"^E: (Unable to locate package|Failed to fetch|Unable to fetch|Couldn't find any package)|"
    r"has no installation candidate|404 +Not Found|Hash Sum mismatch|unmet dependencies",
    re.MULTILINE,
)
UNVERIFIED = re.compile(r"^W: .*(?:NO_PUBKEY|OpenPGP signature|is not signed|Failed to fetch)", re.MULTILINE)
UNPACKED = re.compile(r"^Unpacking (\S+?)(?::[a-z0-9-]+)? \(", re.MULTILINE)
INTERRUPTED = re.compile(r"dpkg was interrupted")
HINTS = (
    (
        re.compile(r"NO_PUBKEY|[Mm]issing key|not signed|BADSIG|EXPKEYSIG|signature.*(?:invalid|verif)"),
        "ls -l /etc/apt/keyrings   # the repository is signed with another key than the one given",
    ),
    (re.compile(r"(?:held by process|another process with pid) (\d+)"), r"ps -o pid,user,etime,args -p \1"),
    (re.compile(r"Unable to locate package (\S+)"), r"apt-cache policy \1"),
    (re.compile(r"Package '?([^' ]+)'? has no installation candidate"), r"apt-cache policy \1"),
    (re.compile(r"No space left on device|enough free space"), "df -h / /var /usr"),
    (
        re.compile(r"Temporary failure resolving|Could not (?:resolve|connect)|404 +Not Found"),
        "sudo apt-get update",
    ),
    (re.compile(r"following held packages will be changed:\s+(\S+)"), r"sudo apt-mark unhold \1"),
    (re.compile(r"held broken packages|unmet dependencies"), "sudo apt-get --fix-broken install"),
    (re.compile(r"Errors were encountered while processing"), "dpkg --audit"),
    (re.compile(r"are you root"), "sudo -v"),
)


class Apt(Dpkg):
    """The package manager of a Debian host whose file system is at `root`; it runs apt-get and dpkg."""

    def __init__(self, log: Path = NO_LOG, root: Path = Path("/")) -> None:
        super().__init__(log, root)
        self.lists = root / LISTS.relative_to("/")
        self.lock_note = root / WAITING.relative_to("/")

    def newly_installed(self, said: str) -> set[str]:
        return set(UNPACKED.findall(said))

    def traces_of(self, source: Path) -> list[Path]:
        """apt's package lists of the repositories in a .sources file."""
        if source.suffix != ".sources" or not source.exists():
            return []
        fields = re.findall(r"^(URIs|Suites): *(\S+)$", source.read_text(encoding="utf-8"), re.MULTILINE)
        uris = [value for field, value in fields if field == "URIs"]
        suites = [value for field, value in fields if field == "Suites"]
        return [
            path
            for uri, suite in zip(uris, suites, strict=True)
            for path in sorted(self.lists.glob(f"{list_name(uri)}_dists_{suite}_*"))
        ]

    def _run(self, *command: str) -> tuple[bool, str]:
        environment = {**downloads.environment(), **ENVIRONMENT}
        return apt_locks.when_free(lambda: errors.run(command, environment, self.log), self.lock_note)

    def _change(self, *arguments: str) -> tuple[bool, str]:
        """Run apt-get; if dpkg was interrupted before, complete that and run apt-get again."""
        done, said = self._run("apt-get", *OPTIONS, "--yes", *arguments)
        if done or not INTERRUPTED.search(said):
            return done, said
        self._run("dpkg", "--configure", "-a", "--force-confdef", "--force-confold")
        return self._run("apt-get", *OPTIONS, "--yes", *arguments)

    def update(self, *options: str) -> None:
        """Fetch the package lists. Raises PackageError."""
        done, said = self._run("apt-get", *OPTIONS, "-oAcquire::Languages=none", *options, "update")
        if not done:
            raise failure("the package lists cannot be updated", said)

    def refresh(self, source: Path) -> None:
        """Fetch only the package lists of one .sources file. Raises PackageError."""
        only = (f"-oDir::Etc::SourceList={source}", "-oDir::Etc::SourceParts=-", "-oAPT::Get::List-Cleanup=0")
        done, said = self._run("apt-get", *OPTIONS, *only, "-oAcquire::Languages=none", "update")
        # apt-get only warns of a repository that it cannot verify if it has older lists of it.
        if not done or UNVERIFIED.search(said):
            raise failure(f"the repositories in `{source}` cannot be used", said)

    def newest(self, names: Sequence[str], aside: Path | None) -> dict[str, str]:
        options: tuple[str, ...] = ()
        if aside:
            (aside / "partial").mkdir(parents=True, exist_ok=True)
            options = (
                f"-oDir::State::Lists={aside}",
                "-oDir::Cache::pkgcache=",
                "-oDir::Cache::srcpkgcache=",
            )
        self.update("-oAPT::Update::Error-Mode=any", *options)
        with series_pins.lifted() as lifted:
            return dict(CANDIDATE.findall(self._run("apt-cache", *options, *lifted, "policy", *names)[1]))

    def install(self, names: Sequence[str], sources: Sequence[Path] = (), *options: str) -> None:
        """Install packages (`name` or `name=version`) and their dependencies, without recommended packages.

        The package lists of `sources` are fetched first, and all lists when the host has none or when they
        are outdated. Raises PackageError.
        """
        is_updated = not any(self.lists.glob("*_Packages*"))
        if is_updated:
            self.update()
        for source in sources:
            if source.suffix == ".sources":
                self.refresh(source)
        while True:
            with series_pins.lifted(series_pins.are_in_the_way(names)) as lifted, self._keeping_marks():
                done, said = self._change(
                    "install", "--no-install-recommends", *options, *lifted, *map(self._exact, names)
                )
            if done:
                return
            if STALE.search(said) and not is_updated:
                is_updated = True
                self.update()
            else:
                raise failure(f"{errors.packages_to_blame(names, said)} cannot be installed", said)

    @contextmanager
    def _keeping_marks(self) -> Iterator[None]:
        """Give packages their holds and automatic marks back after the block: apt drops those of a package
        that it installs by name.
        """
        held, automatic = self.held(), self.installed().keys() - self.manual()
        try:
            yield
        finally:
            for mark, names in (("hold", held - self.held()), ("auto", automatic & self.manual())):
                done, said = self._run("apt-mark", mark, *sorted(names)) if names else (True, "")
                if not done:
                    raise failure(f"{quoted(sorted(names))} cannot be marked as `{mark}` again", said)

    def reinstall(self, names: Sequence[str]) -> None:
        # With the version: apt would otherwise take a newer one, or succeed without a download.
        installed = self.installed()
        # A hold keeps the version, and so does this.
        despite_holds = ["--allow-change-held-packages"] if self.held() & {*names} else []
        try:
            self.install([f"{name}={installed[name]}" for name in names], (), *despite_holds, "--reinstall")
        except PackageError as error:
            # A mirror drops a version when it gets the next one.
            for name in names:
                if (offered := self.versions(name)) and installed[name] not in offered:
                    message = (
                        f"`{name}` {installed[name]} is missing files, but apt offers only {quoted(offered)}"
                    )
                    raise PackageError(message, "./inv up --upgrade") from error
            raise

    def fetch(self, names: Sequence[str], sources: Sequence[Path] = ()) -> None:
        self.install(names, sources, "--download-only")

    def _exact(self, name: str) -> str:
        """Expand the partial version in the package request `name=version` to a full one from apt's package
        lists; a plain name is returned as it is. Raises PackageError when no version matches.
        """
        package, wanted = pins.split(name)
        if not wanted:
            return name
        available = self.versions(package)
        version = next((candidate for candidate in available if pins.matches(candidate, wanted)), "")
        if not version:
            listed = f"they have {quoted(available)}" if available else "they have no version of it"
            raise PackageError(
                f"`{package}` has no version {wanted} in the sources of this host: {listed}",
                f"apt-cache madison {package}",
            )
        return f"{package}={version}"

    def versions(self, package: str) -> list[str]:
        """The versions of the package that apt's package lists offer, newest first."""
        _, said = self._run("apt-cache", "madison", package)
        rows = [line.split("|") for line in said.splitlines() if line.count("|") == 2]
        return list(dict.fromkeys(row[1].strip() for row in rows if row[0].strip() == package))

    def needed_by_others(self, names: Sequence[str]) -> dict[str, str]:
        needed: dict[str, str] = {}
        while rest := [name for name in names if name not in needed]:
            done, said = self._run("dpkg", "--simulate", "--force-remove-reinstreq", "--purge", *rest)
            if done:
                break
            # dpkg writes a library's name with its architecture, as `libproc2-0:amd64`.
            needing = dict(re.findall(r"prevent removal of ([^\s:]+)\S*\n ([^\s:]+)\S* depends", said))
            refused = re.findall(r"error processing package ([^\s:]+)\S* \(--purge\):\n (.+)", said)
            more = {
                name: f"`{needing[name]}` needs it" if name in needing else f"dpkg: {why}"
                for name, why in refused
                if name in rest
            }
            # apt also removes whatever depends on a package, so only what dpkg has agreed to may go.
            needed |= more or dict.fromkeys(rest, f"dpkg: {' '.join(said.split())}")
        return needed

    def purge(self, names: Sequence[str], keep_configuration: Sequence[str] = ()) -> None:
        for action, chosen in (
            ("remove", [name for name in names if name in keep_configuration]),
            ("purge", [name for name in names if name not in keep_configuration]),
        ):
            if not chosen:
                continue
            leftovers = [path for name in chosen for path in self.traces(name)]
            done, said = self._change(action, "--no-auto-remove", HALF_INSTALLED_TOO, *chosen)
            if not done:
                raise failure(f"{quoted(chosen)} cannot be removed", said)
            for path in leftovers:
                if path.is_file() and not path.is_symlink():
                    path.unlink()


def failure(message: str, said: str) -> PackageError:
    """Build, but do not raise, the error for a failed apt command: `message`, with the cause and one hint
    from the command's output `said`.
    """
    return errors.failure(message, said, lambda line: line[3:] if line.startswith("E: ") else "", HINTS)
