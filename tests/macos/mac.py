"""A test host that says it is a Mac: an ordinary user, the stand-ins, and servers to pour kegs from."""

from __future__ import annotations

import os
import plistlib
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.flow.team.laptop import Laptop
from tests.macos import servers, started
from tests.support.checkout import ORIGIN, Checkout
from tests.support.docker import Result
from tests.support.hosts import Host
from tests.support.lived_in.watch import WATCH
from tests.support.terminal import Shell
from tests.support.wait import wait_until

STANDINS = Path(__file__).with_name("standins")
LIBEXEC = "/usr/local/libexec/standins"
PYTHON = "3.13"
HOME = "/Users/dev"
CLONE = f"{HOME}/rabbitry"
PREFIXES = {"arm64": "/opt/homebrew", "x86_64": "/usr/local"}
# The screen belongs to who sits at it: by this Homebrew and we choose launchd's domain.
SCREEN = "/dev/console"
# Homebrew 7 gives its services other labels than Homebrew 6 did.
OLD_BREW, BREW = "6.0.0", "7.0.0"
# This variable may name a binary for /bin/sh and /bin/bash, such as a build of Apple's bash 3.2.
OTHER_SHELL = "TEST_MAC_SHELL"
# As on a Mac, the temporary folder has a long name and lies behind a link.
TEMPORARY = "/var/folders/zz/5h2k8x1n3qv7m0c9d4w6r2y80000gn/T/"
# Every Mac has the locale en_US.UTF-8.
PREPARE = f"""set -e
cp -r /usr/lib/locale/C.utf8 /usr/lib/locale/en_US.utf8
if [ -d "$SERVERS" ]; then
  ln -s "$SERVERS" {LIBEXEC}/servers
else
  apt-get install -y -qq --no-install-recommends rabbitmq-server redis-server >/dev/null 2>&1
fi
apt-get install -y -qq age libpq5 >/dev/null 2>&1 && mv /usr/bin/age {LIBEXEC}/age
useradd --create-home --home-dir {HOME} --shell /bin/bash --user-group dev
useradd --system _www
ln -s {HOME} /home/dev  # where a Shell begins
install -d -o dev -g dev "$PREFIX" {HOME}/Library {HOME}/.cache
for name in Cellar Library bin etc lib opt sbin share var var/db var/lib var/log var/run; do
  install -d -o dev -g dev "$PREFIX/$name"
done
cp {LIBEXEC}/brew "$PREFIX/bin/brew" && chown dev:dev "$PREFIX/bin/brew"
ln -sf {LIBEXEC}/launchctl /usr/bin/launchctl
ln -sf {LIBEXEC}/sysctl /usr/sbin/sysctl
sed "s/MACHINE/$MACHINE/" {LIBEXEC}/platform_darwin.py >>/usr/lib/python{PYTHON}/platform.py
cp {LIBEXEC}/sitecustomize.py /etc/python{PYTHON}/sitecustomize.py
cp {LIBEXEC}/refusals.py /usr/lib/python{PYTHON}/standin_refusals.py
python3 -m compileall -q /usr/lib/python{PYTHON}/platform.py /usr/lib/python{PYTHON}/standin_refusals.py
mkdir -p /private/var/folders && ln -s /private/var/folders /var/folders
install -d -m 0700 -o dev -g dev {TEMPORARY} {started.RECORDS}
echo "$BREW" >"$PREFIX/Library/version" && chown dev:dev "$PREFIX/Library/version"
if [ -d /root/.cache/uv ]; then cp -r /root/.cache/uv {HOME}/.cache/uv; fi
chown -R dev:dev {HOME}
python3 {LIBEXEC}/record_programs.py {started.RECORDS}
if [ -f {LIBEXEC}/bash ]; then install {LIBEXEC}/bash /usr/bin/bash; fi
ln -sf bash /usr/bin/sh
"""


@dataclass(frozen=True)
class Mac:
    """The host, its Homebrew prefix, and the commands as its user runs them."""

    host: Host
    prefix: str

    @classmethod
    def start(
        cls,
        machine: str = "arm64",
        brew: str = BREW,
        clone: Callable[[Host], Checkout] = Checkout.clone_into,
        owner: int | None = None,
        packages: tuple[str, ...] = servers.PACKAGES,
        is_strict: bool = True,
    ) -> Mac:
        """A Mac with Homebrew's Python and a clone; `clone` says of which code, `owner` is as for a Host.

        Releases up to 1.5.0 need a Mac that is not strict: it has today's bash, and may run any program.
        """
        # SYS_ADMIN lets `hostname` rename the container.
        options = ["--cap-add", "SYS_ADMIN"]
        folder = str(servers.folder(packages))
        if not servers.why_not(packages):
            options += ["-v", f"{folder}:{folder}:ro"]
        extra = ("lsof", "procps")
        # Bare: the neighbours are Debian's, and a Mac has none of those.
        host = Host.start(
            "trixie", "noinit", label="mac", extra=extra, owner=owner, options=options, bare=True
        )
        host.expect(r"files: ~ /usr/(s?bin/|lib/python\S+/platform\.)|files: ~ /etc/python")
        try:
            mac = cls(host, PREFIXES[machine])
            # Homebrew gives its prefix to the user; on an Intel Mac that directory is there before.
            host.expect(rf"files: ~ {mac.prefix}(/\w+)?:")
            host.run(["mkdir", "-p", "/usr/local/libexec"])
            host.copy_in(STANDINS, LIBEXEC)
            if is_strict and (shell := os.environ.get(OTHER_SHELL)):
                host.copy_in(Path(shell).resolve(), f"{LIBEXEC}/bash")
            variables = {"PREFIX": mac.prefix, "MACHINE": machine, "BREW": brew, "SERVERS": folder}
            host.run(PREPARE, env=variables, seconds=240)
            mac.run(f"brew install python@{PYTHON}")
            mac.sit_at_screen(True)
            clone(host)
            host.run(f"git clone -q file://{ORIGIN} {CLONE} && chown -R dev:dev {CLONE}")
        except AssertionError:
            host.remove()
            raise
        if is_strict:
            WATCH.also_check(host, lambda: started.refused(host))
        return mac

    @classmethod
    @contextmanager
    def fresh(cls, **options: Any) -> Iterator[Mac]:
        """A Mac that goes when the block ends; `options` are those of `start`."""
        mac = cls.start(**options)
        try:
            yield mac
        finally:
            mac.host.remove()

    @contextmanager
    def laptop(self) -> Iterator[Laptop]:
        """Two terminals of the user, who has installed the command `rabbitry` from the clone."""
        with Shell.of(self.host, "dev") as first, Shell.of(self.host, "dev") as second:
            path = f"~/tool/bin:{self.environment['PATH']}"
            for shell in (first, second):
                shell.type(f"export PATH={path} TMPDIR={TEMPORARY} UV_SYSTEM_CERTS=1")
            laptop = Laptop(self.host, first, second)
            laptop.type("python3 -m venv ~/tool && ~/tool/bin/pip install -q ~/rabbitry")
            yield laptop

    @property
    def environment(self) -> dict[str, str]:
        """That of a terminal after `brew shellenv`."""
        path = f"{self.prefix}/bin:{self.prefix}/sbin:/usr/bin:/bin"
        return {"HOME": HOME, "USER": "dev", "LANG": "C.UTF-8", "PATH": path, "TMPDIR": TEMPORARY}

    def sit_at_screen(self, there: bool) -> None:
        """The user logs in at the screen, or is there by ssh only."""
        self.host.run(f"touch {SCREEN} && chown {'dev' if there else 'root'} {SCREEN}")

    def run(self, command: str, *, seconds: float = 60, check: bool = True) -> Result:
        """Run a shell line as the user, at home."""
        return self.host.run(
            command, user="dev", cwd=HOME, env=self.environment, seconds=seconds, check=check
        )

    def inv(self, *words: str, seconds: float = 120, check: bool = True) -> Result:
        """Run `./inv WORDS` as the user."""
        return self.host.run(
            ["./inv", *words], user="dev", cwd=CLONE, env=self.environment, seconds=seconds, check=check
        )

    def changed(self, playbook: str = "site") -> int:
        """How many tasks of the newest run of `playbook` changed something."""
        return Checkout(self.host).changed(playbook=playbook, clone=CLONE)

    def plist(self, label: str) -> dict[str, Any]:
        """The property list of one of the user's agents."""
        return dict(plistlib.loads(self.run(f"cat Library/LaunchAgents/{label}.plist").out.encode()))

    def pid(self, label: str) -> str:
        """The process of a job in whichever domain it is, "" when it has none."""
        print_it = f"launchctl print $domain/$(id -u)/{label} 2>/dev/null"
        lines = self.run(f"for domain in gui user; do {print_it}; done", check=False).out.splitlines()
        return next((line.split()[-1] for line in lines if line.startswith("\tpid = ")), "")

    def kill_and_wait(self, label: str) -> None:
        """Kill a job's process, and wait until launchd has started another one."""
        old = self.pid(label)
        self.run(f"kill -KILL {old}")
        wait_until(lambda: self.pid(label) not in ("", old), 60, f"{label} is back")

    def naming_a_python_keg(self) -> list[str]:
        """The stack's files and links that name Python by a path with a version in it."""
        places = f"{HOME}/Library {self.prefix}/etc {self.prefix}/var/lib/rabbitry"
        venv, keg = f"{self.prefix}/var/rabbitry/venv", "/Cellar/python"
        search = f"grep -rIls {keg}@ {places} {venv}/pyvenv.cfg {venv}/bin/; find {venv}/ -lname '*{keg}*'"
        return self.run(search).out.split()

    def snapshot(self) -> Mapping[str, Any]:
        """What is there of Homebrew's and the user's, apart from the checkout, and who listens."""
        paths = self.run(
            f"find {self.prefix} {HOME} -xdev -path {CLONE} -prune -o -path {HOME}/.cache -prune -o -print"
        ).out
        ports = self.run("lsof -nP -iTCP -sTCP:LISTEN -Fn | grep ^n | sort -u", check=False).out
        return {"paths": sorted(paths.splitlines()), "ports": ports.split()}
