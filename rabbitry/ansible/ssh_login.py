"""Finds out how each remote host lets the user become root, with the inventory's settings and passwords.

Where a login with a key and sudo work, ssh does it alone. Every other way that an inventory may name, such as
su or a password for ssh, is left to Ansible.
"""

from __future__ import annotations

import functools
import hashlib
import os
import re
import shlex
import stat
import threading
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import ssh_access as explained
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.ssh_access import Login

from rabbitry.ansible import logins, ssh_access
from rabbitry.ansible.ssh_access import AccessReport, HostAccess
from rabbitry.controller import programs, sudo
from rabbitry.errors import Fault, StackError
from rabbitry.installation import PRODUCT
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment

# sshd refuses some logins when more than 10 wait, and all of them may pass one jump host.
LOGINS_AT_ONCE = 8
# The exit code of ssh itself.
FAILED = 255
# Seconds for a login and sudo, which delays a wrong password.
SECONDS = 30.0
# A separate connection, without questions to the user.
OPTIONS = ("-o", "ControlMaster=no", "-o", "ControlPath=none", "-o", "BatchMode=yes")
# Seconds for which a shared connection waits for the next command, and so outlasts this process.
IDLE = 5
# Runs the first of the programs in $0 that the host has.
FIRST = 'for one in $0; do command -v "$one" >/dev/null && exec "$one" "$@"; done; exec python3 "$@"'
DENIED = re.compile(r"Permission denied|key verification failed")
# A host that is silent for 6 s at the login cannot be reached.
LOGIN_PATIENCE = ("-o", "ConnectTimeout=6")
# ansible.cfg says how long it may be silent later. Commands keep that if an inventory replaces `ssh_args`.
KEEP_ALIVE = re.findall(r"-o ServerAlive\S+", (PRODUCT / "ansible.cfg").read_text(encoding="utf-8"))
PATIENCE = (*LOGIN_PATIENCE, *shlex.split(" ".join(KEEP_ALIVE)))
LOST = re.compile(r"connect to host|[Tt]imed out|Timeout, server|No route|Could not resolve hostname")
# `-k`: sudo neither uses nor makes a ticket, so it reads the password from standard input each time.
FREE, WITH_PASSWORD = "{sudo} -n --", "{sudo} -k -S -p '' --"
# Prints the way that works. It has several lines, as programs have, which the login shell csh refuses.
TEST = """export LC_ALL=C; echo {mark} >&2
if [ "$(id -u)" = 0 ]; then echo root
elif {sudo} -k -n -- true; then echo free
else {otherwise}; fi"""
# Stands before the errors of the last sudo; a host's banner may speak of passwords too.
MARK = "rabbitry-sudo"


@dataclass(frozen=True)
class Way:
    """How to become root on a remote host: put the shell words `prefix` (sudo) before the command and send
    `stdin` (its password) first, or leave it to Ansible.
    """

    login: Login
    is_by_ansible: bool = False
    prefix: str = ""
    stdin: str = field(default="", repr=False)
    typed: str | None = field(default=None, repr=False)
    """For Ansible: the password that the user has typed."""

    @property
    def python(self) -> list[str]:
        """The words that start Python on the host."""
        return shlex.split(self.login.python) or ["sh", "-c", FIRST, " ".join(self.login.pythons)]

    def command(self, argv: Sequence[str]) -> list[str]:
        """Return the local command that runs `argv` as root on the host; it has to read `stdin` first."""
        return [*shared(self.login.ssh), in_shell(f"exec {self.prefix} {shlex.join(argv)}")]


def command(ssh: Sequence[str], *options: str, patience: Sequence[str] = PATIENCE) -> list[str]:
    """Return the inventory's ssh command with `options`, which override its settings, and with the time
    limits `patience`, which its settings override.
    """
    program, *settings, destination = ssh
    return [program, *options, *settings, *patience, destination]


def shared(ssh: Sequence[str]) -> list[str]:
    """Return the inventory's ssh command without a terminal or questions. The calls of one process to one
    host share a login.
    """
    if not (folder := _socket_folder()):
        return command(ssh, "-T", *OPTIONS)
    socket = folder / f"{os.getpid()}-{hashlib.sha256(shlex.join(ssh).encode()).hexdigest()[:12]}"
    settings = ("ControlMaster=auto", f"ControlPath={socket}", f"ControlPersist={IDLE}", "BatchMode=yes")
    return command(ssh, "-T", *(word for setting in settings for word in ("-o", setting)))


@functools.cache
def _socket_folder() -> Path | None:
    """A folder that is closed to other users, with a path that is short enough for a socket; or None."""
    folder = Path(f"/tmp/rabbitry-ssh-{os.geteuid()}")
    with suppress(OSError):
        folder.mkdir(mode=0o700, exist_ok=True)
        status = folder.lstat()
        if status.st_uid == os.geteuid() and status.st_mode & ~stat.S_ISGID == stat.S_IFDIR | 0o700:
            return folder
    return None


def with_reason(ssh: Sequence[str], answer: programs.Answer) -> programs.Answer:
    """Return the `answer` of a shared connection. If that has ended without saying why, as it does when the
    host is lost, return the failure of a new login instead.
    """
    last = "".join(answer.errors.splitlines()[-1:])
    if answer.code != FAILED or LOST.search(last) or DENIED.search(last):
        return answer
    again = _login([*command(ssh, "-T", *OPTIONS), "true"])
    return again if again.code == FAILED else answer


def in_shell(line: str) -> str:
    """Wrap a command line in `/bin/sh -c`, so that it works whatever the login shell is."""
    return shlex.join(["exec", "/bin/sh", "-c", line])


def unreachable(name: str, ssh: Sequence[str], errors: str) -> Fault | None:
    """Return a fault if ssh's `errors` say that the host was not reached or was lost; else None."""
    if not LOST.search(errors):
        return None
    return explained.login_fault(explained.HostAccess(host=name, ssh=ssh, user=""), errors)


def run_as_user(environment: Environment, name: str, ssh: Sequence[str], script: str) -> programs.Answer:
    """Run a shell script over ssh as the login user, without sudo. A host that cannot be reached is noted in
    the module `absent`, and its answer has the exit code 255.
    """
    if tuple(ssh) in absent.lost(environment):
        return programs.Answer(FAILED, "", "")
    try:
        answer = with_reason(ssh, _login([*shared(ssh), shlex.join(["sh", "-c", script])]))
    except StackError as error:  # there is no ssh, which the command reports when it needs the host
        return programs.Answer(FAILED, "", error.message)
    if answer.code == FAILED:
        absent.note(environment, ssh, unreachable(name, ssh, answer.errors))
    return answer


class _Hosts:
    """The hosts of an inventory, and what this process has found out about them."""

    def __init__(self, environment: Environment) -> None:
        self.environment = environment
        self.logins = logins.read(environment)
        self.ways: dict[str, Way] = {}

    def enter(self, *, all_or_none: bool) -> AccessReport:
        report = ssh_access.enter(self.environment, self._test, all_or_none=all_or_none)
        # A playbook of this process may have tested the access.
        if untried := [name for name in report.entered if name in self.logins and name not in self.ways]:
            for name in self._try_all(untried, report.secret):
                self.ways.setdefault(name, Way(self.logins[name], is_by_ansible=True, typed=report.secret))
        return report

    def _test(self, typed: str | None) -> dict[str, HostAccess]:
        found = self._try_all(list(self.logins), typed)
        left = logins.test_access(self.environment, typed) if None in found.values() else {}
        for name, result in found.items():
            if result is None and left[name].state == explained.ENTERED:
                self.ways[name] = Way(self.logins[name], is_by_ansible=True, typed=typed)
        return {name: result or left[name] for name, result in found.items()}

    def _try_all(self, names: Sequence[str], typed: str | None) -> dict[str, HostAccess | None]:
        with ThreadPoolExecutor(LOGINS_AT_ONCE) as pool:
            return dict(zip(names, pool.map(lambda name: self._try(name, typed), names), strict=True))

    def _try(self, name: str, typed: str | None) -> HostAccess | None:
        """Test whether plain ssh and sudo give root access to the host `name`; None if Ansible has to test
        it.
        """
        login = self.logins[name]

        def result(state: str, fault: Fault | None = None) -> HostAccess:
            return HostAccess(name, tuple(login.ssh), login.user, state, fault)

        if name in self.ways:
            return result(explained.ENTERED)
        if fault := absent.lost(self.environment).get(tuple(login.ssh)):
            return result(explained.REFUSED, fault)
        if not login.is_plain:
            return None
        password = login.password or typed
        answer = _answer(login, password)
        if answer.code == 0 and (way := _way(login, answer.output, password)):
            self.ways[name] = way
            return result(explained.ENTERED)
        if answer.code == FAILED and (fault := unreachable(name, login.ssh, answer.errors)):
            absent.note(self.environment, login.ssh, fault)
            return result(explained.REFUSED, fault)
        said = answer.errors.rpartition(MARK)[2]
        if answer.code in (0, FAILED) or sudo.NO_RIGHT.search(said) or not sudo.ABOUT_PASSWORD.search(said):
            return None
        state, refusal = explained.judge(
            login.access(name), f"{'Incorrect' if password else 'Missing'} sudo password"
        )
        return result(state, refusal)


def _answer(login: Login, password: str | None) -> programs.Answer:
    with_password = f"echo {MARK} >&2; {WITH_PASSWORD.format(sudo=login.sudo)} true && echo password"
    line = TEST.format(sudo=login.sudo, mark=MARK, otherwise=with_password if password else "exit 1")
    line = line if login.sudo else "true\necho root"
    argv = [*shared(login.ssh), in_shell(line)]
    return with_reason(login.ssh, _login(argv, f"{password}\n" if password else ""))


def _login(argv: Sequence[str], stdin: str = "") -> programs.Answer:
    try:
        return programs.run(argv, stdin=stdin, timeout=SECONDS)
    except programs.TooSlow:
        return programs.Answer(FAILED, "", f"the login timed out after {SECONDS:g} s")


def _way(login: Login, output: str, password: str | None) -> Way | None:
    """Return how to become root on a host, from the `output` of the access test. None if the login prints
    something of its own, which would corrupt transferred archives.
    """
    ways: Mapping[str, Way] = {
        "root\n": Way(login),
        "free\n": Way(login, prefix=FREE.format(sudo=login.sudo)),
        "password\n": Way(login, prefix=WITH_PASSWORD.format(sudo=login.sudo), stdin=f"{password}\n"),
    }
    return ways.get(output)


_entering = threading.Lock()
_known: dict[Environment, _Hosts] = {}


def _hosts(environment: Environment) -> _Hosts:
    if environment not in _known:
        _known[environment] = _Hosts(environment)
    return _known[environment]


def enter(environment: Environment, *, all_or_none: bool) -> AccessReport:
    """Get root access to all hosts, as `ssh_access.enter` does."""
    with _entering:
        return _hosts(environment).enter(all_or_none=all_or_none)


def forget(environment: Environment) -> None:
    """Let the next use of a host try all hosts again, as when one has come back."""
    absent.forget_lost(environment)
    ssh_access.forget(environment)
    _known.pop(environment, None)


class Refused(StackError):
    """Raised when one host cannot be reached or denies root access; the other hosts may still work."""


def way(environment: Environment, name: str) -> Way:
    """Return how to become root on the host `name`. The first call tests all hosts, and asks for a sudo
    password if one needs it.

    Refused for this host's fault; StackError with all faults when no host lets the user in.
    """
    report, hosts = enter(environment, all_or_none=False), _hosts(environment)
    if fault := report.faults.get(name):
        raise Refused.of([fault])
    if name not in hosts.ways:
        raise Refused(f"host {name} of the stack is not in `{environment.inventory}`", "./inv describe")
    return hosts.ways[name]


def ssh_of(environment: Environment, name: str) -> Sequence[str]:
    """The ssh command for a host, () for another connection. This starts nothing, and asks for no password.

    It is that of the last run of Ansible, unless this process has read the inventory's settings.
    """
    if environment in _known and name in _known[environment].logins:
        return _known[environment].logins[name].ssh
    access = ssh_access.read(environment).get(name)
    return access.ssh if access else ()


def password_of(environment: Environment, name: str) -> str | None:
    """The password for sudo that the inventory has for a host, or else the one that the user has typed."""
    report, hosts = enter(environment, all_or_none=False), _hosts(environment)
    return (hosts.logins[name].password if name in hosts.logins else "") or report.secret
