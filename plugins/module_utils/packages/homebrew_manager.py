"""Homebrew as a package manager; it runs as the user."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

from ..host.layout import HERE, Layout
from . import brew, pins
from .base_manager import NO_LOG, Manager
from .errors import PackageError, failure, packages_to_blame, quoted

# Where a formula has a directory of its own name outside of its keg, as etc/rabbitmq.
OUTSIDE = ("etc", "var/lib", "var/db", "var/log", "var/run")
# The single files that the formulae of the servers have there.
FILES = {"redis": ("etc/redis.conf", "etc/redis-sentinel.conf", "var/log/redis.log")}
# What the formulae ship in etc. An upgrade writes NAME.default beside each of these that was changed.
SHIPPED = {
    "redis": ("redis.conf", "redis-sentinel.conf"),
    "rabbitmq": ("rabbitmq/rabbitmq-env.conf", "rabbitmq/enabled_plugins"),
}
COOKIE = ".erlang.cookie"
_POURED = re.compile(r"^==> Pouring (\S+?)--", re.MULTILINE)
_BUILT = re.compile(r"/Cellar/([^/\s]+)/[^:\s]+: [\d,]+ files", re.MULTILINE)
_COMPLAINT = re.compile(r"^(?:Error|Warning: No available formula)[: ]\s*(.+)")
HINTS = (
    (
        re.compile(r"Running Homebrew as root"),
        "whoami   # brew works for the user that its prefix belongs to, never for root",
    ),
    (re.compile(r"No available formula with the name \"?([^\s\"]+)"), r"brew update && brew search \1"),
    (
        re.compile(r"Another active Homebrew|has already locked (\S+)"),
        "ps -A -o pid,etime,args | grep '[b]rew'",
    ),
    (re.compile(r"not writable|Permission denied"), 'sudo chown -R "$(id -un)" "$(brew --prefix)"/*'),
    (re.compile(r"Could not resolve host|Failed to download|curl: \(\d+\)"), "brew fetch redis"),
    (re.compile(r"No space left on device"), "df -h /"),
    (re.compile(r"xcode-select|Command Line Tools"), "xcode-select --install"),
)


class Homebrew(Manager):
    """The package manager of a Mac; it runs the brew that is installed in `here.prefix`."""

    def __init__(self, log: Path = NO_LOG, here: Layout = HERE) -> None:
        super().__init__(log)
        self.here = here
        self.prefix = Path(here.prefix)
        self.cellar = brew.Cellar(self.prefix)

    def installed(self) -> Mapping[str, str]:
        return self.cellar.versions()

    def provided(self, names: Collection[str]) -> set[str]:
        """The names among `names` with a link in PREFIX/opt: `postgresql` may link to `postgresql@17`."""
        return {name for name in names if (self.prefix / "opt" / name).exists()}

    def states(self) -> Mapping[str, str]:
        """{formula: its state}. An installed formula has `installed`, and a removed one whose configuration
        or data is left has `config-files`.
        """
        outside = [path for parent in OUTSIDE for path in (self.prefix / parent).glob("*")]
        leftovers = {re.split(r"[-.]", path.name)[0]: "config-files" for path in outside}
        return {**leftovers, **dict.fromkeys(self.installed(), "installed")}

    def install(self, names: Sequence[str], sources: Sequence[Path] = ()) -> None:
        """Install the formulae in the only version that brew offers. Raises PackageError if that fails, or if
        a request `name=version` asks for another version.
        """
        done, said = self._run("install", "--formula", *names)
        versions = self.installed()
        # brew also fails when only a formula's post-install step did; the formula is installed then.
        if missing := pins.missing(names, versions) if not done else []:
            raise failure(f"{packages_to_blame(missing, said)} cannot be installed", said, _reason_of, HINTS)
        if other_version := pins.missing(names, versions):
            name, wanted = pins.split(other_version[0])
            raise PackageError(
                f"Homebrew has `{name}` {versions.get(name, 'in no version')}, not {wanted}",
                f"brew info {name}",
            )

    def reinstall(self, names: Sequence[str]) -> None:
        """Homebrew has only the newest version, so a formula that is outdated is refused."""
        if outdated := [
            name for name in names if name in self._run("outdated", "--formula", "--quiet")[1].split()
        ]:
            message = f"{quoted(outdated)} lacks files, and Homebrew has only a newer version"
            raise PackageError(message, f"brew reinstall {' '.join(outdated)}   # then: ./inv up")
        done, said = self._run("reinstall", "--formula", *names)
        if not done:
            raise failure(f"{quoted(names)} cannot be installed again", said, _reason_of, HINTS)

    def fetch(self, names: Sequence[str], sources: Sequence[Path] = ()) -> None:
        """Install the formulae instead of only downloading them: brew offers one version only, so this
        changes no formula that is installed.
        """
        self.install(names)

    def newest(self, names: Sequence[str], aside: Path | None) -> Mapping[str, str]:
        """Always raises PackageError: an upgrade of one formula would upgrade others of the user's."""
        hint = "brew update && brew upgrade rabbitmq redis   # then ./inv restart"
        raise PackageError("on a Mac, Homebrew upgrades packages by itself", hint)

    def newly_installed(self, said: str) -> set[str]:
        """The names of the formulae that brew's output `said` reports as installed."""
        return {*_POURED.findall(said), *_BUILT.findall(said)}

    def needed_by_others(self, names: Sequence[str]) -> dict[str, str]:
        """{name: reason} of the named formulae that other installed formulae need, by their receipts."""
        needed: dict[str, str] = {}
        removed = set(names)
        for other in sorted(set(self.installed()) - removed):
            for name in sorted(self.cellar.needs(other) & removed):
                needed.setdefault(name, f"`{other}` needs it")
        return needed

    def purge(self, names: Sequence[str], keep_configuration: Sequence[str] = ()) -> None:
        """Uninstall formulae, and delete their single files except for `keep_configuration`.

        brew itself does not delete configuration and data. Their directories go by the ledger.
        """
        installed = self.installed()
        present = [name for name in names if name in installed]
        purged = [name for name in present if name not in keep_configuration]
        # First, since a formula that is gone is not purged again.
        for path in (*(file for name in purged for file in self._files(name)), *self._cookie(present)):
            path.unlink()
        if present:
            done, said = self._run("uninstall", "--formula", "--ignore-dependencies", *present)
            if not done:
                raise failure(f"{quoted(present)} cannot be uninstalled", said, _reason_of, HINTS)

    def manual(self) -> set[str]:
        return {name for name in self.installed() if self.cellar.receipt(name).get("installed_on_request")}

    def held(self) -> set[str]:
        return {path.name for path in (self.prefix / "var/homebrew/pinned").glob("*")}

    def owned_paths(self, name: str) -> set[str]:
        """The formula's files and directories outside of its keg, which brew does not remove."""
        directories = [self.prefix / parent / name for parent in OUTSIDE]
        return {str(path) for path in (*filter(Path.is_dir, directories), *self._files(name))}

    def files(self, name: str) -> set[str]:
        keg = self.cellar.keg(name).resolve()
        paths = {str(path) for path in (self.prefix / "opt" / name, keg, *keg.rglob("*"))}
        return paths | self._links(name) | self.owned_paths(name)

    def overridden(self) -> set[str]:
        """The links to the programs of formulae that are not linked, as after `brew unlink`."""
        linked = self.prefix / "var/homebrew/linked"
        return {
            path for name in self.installed() if not (linked / name).exists() for path in self._links(name)
        }

    def _links(self, name: str) -> set[str]:
        """The paths by which `brew link` puts a formula's programs on PATH."""
        programs = (self.prefix / "Cellar" / name).glob("*/*bin/*")
        return {str(self.prefix / program.parent.name / program.name) for program in programs}

    def programs(self, name: str) -> set[str]:
        folders = ("bin", "sbin", "lib/erlang/erts-*/bin")
        return {str(path) for folder in folders for path in (self.prefix / "opt" / name).glob(f"{folder}/*")}

    def _files(self, name: str) -> list[Path]:
        paths = [self.prefix / file for file in FILES.get(name, ())]
        paths += [self.prefix / f"etc/{file}.default" for file in SHIPPED.get(name, ())]
        return [path for path in paths if path.is_file() and not path.is_symlink()]

    def _cookie(self, names: Sequence[str]) -> set[Path]:
        """The Erlang cookie in the user's home, as a set of one path to delete with the formula `rabbitmq`;
        empty when `names` lacks that formula, or the cookie is older than its installation.
        """
        path = Path(self.here.user_home) / COOKIE
        if "rabbitmq" not in names or not path.is_file():
            return set()
        since = float(self.cellar.receipt("rabbitmq").get("time") or 0)
        # `brew upgrade` writes a new receipt, and keeps the directory of the formula's kegs.
        since = min(since, getattr(self.cellar.keg("rabbitmq").parent.stat(), "st_birthtime", since))
        status = path.stat()
        # Erlang sets the cookie's modification time to midnight, so use its creation time.
        created = getattr(status, "st_birthtime", status.st_ctime)
        return {path} if since and created >= since else set()

    def _run(self, *words: str) -> tuple[bool, str]:
        """Run brew and append its output to the log; returns (whether it succeeded, its output)."""
        try:
            with self.log.open("ab") as stream:
                start = stream.tell()
                done = brew.run(*words, here=self.here, log=stream)
            return done.returncode == 0, self.log.read_bytes()[start:].decode(errors="replace")
        except OSError as error:
            raise PackageError(
                f"Homebrew is not at `{self.prefix}`: {error.strerror}", "open https://brew.sh"
            ) from None
        except subprocess.TimeoutExpired as slow:
            raise PackageError(
                f"`brew {' '.join(words)}` did not finish within {slow.timeout:g} s", "brew doctor"
            ) from None


def _reason_of(line: str) -> str:
    match = _COMPLAINT.match(line)
    return match[1] if match else ""
