"""The connection to a remote host: by OpenSSH with the inventory's settings, with tunnels to its servers."""

from __future__ import annotations

import contextlib
import shlex
import socket
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from rabbitry.ansible import process, ssh_login
from rabbitry.ansible.ssh_login import OPTIONS, Refused, Way
from rabbitry.connections.connection import NO_FILES, Address, Command, Connection, Streams
from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError
from rabbitry.stack import absent
from rabbitry.stack.model import Endpoint, Host

ANY = {"0.0.0.0": "127.0.0.1", "::": "::1"}
CONNECT_TIMEOUT, TUNNEL_TIMEOUT = 2.0, 20.0
# Seconds that a login may add to the time limit of a command.
LOGIN = 15.0
READY = "rabbitry: the tunnel is there"
TRIES = 3
# Uses sudo only if the SSH user is not root: a host may not have sudo then.
AS_ROOT = '[ "$(id -u)" = 0 ] || set -- sudo -- "$@"; exec "$@"'


class Ssh(Connection):
    def enter(self) -> None:
        self._way()

    def needs_ansible(self) -> bool:
        return self._way().is_by_ansible

    def _way(self) -> Way:
        return ssh_login.way(self.environment, self.host.name)

    def _ssh(self) -> Sequence[str]:
        return ssh_login.ssh_of(self.environment, self.host.name)

    def _known_ssh(self) -> Sequence[str]:
        if ssh := self._ssh():
            return ssh
        message = f"the ssh command for host {self.host.name} is unknown, so it cannot be reached from here"
        raise StackError(message, "./inv describe")

    def run(
        self, argv: Sequence[str], *, stdin: str = "", seconds: float | None = None, files: Streams = NO_FILES
    ) -> programs.Answer:
        way, seconds = self._way(), seconds and seconds + LOGIN
        if way.is_by_ansible:
            task = process.Execution(argv, stdin, files.source, files.target, way.typed)
            return process.execute(self.environment, self.host.name, task, seconds)
        answer = ssh_login.with_reason(
            way.login.ssh, super().run(argv, stdin=stdin, seconds=seconds, files=files)
        )
        last = "".join(answer.errors.splitlines()[-1:])
        if answer.code == ssh_login.FAILED and (
            lost := ssh_login.unreachable(self.host.name, way.login.ssh, last)
        ):
            raise Refused.of([lost])
        return answer

    def _privileged(self, argv: Sequence[str]) -> Command:
        way = self._way()
        if way.is_by_ansible:
            message = f"host {self.host.name} cannot be reached with only an ssh key and sudo"
            raise StackError(
                message, shlex.join([*(way.login.ssh or ["ssh", self.host.name]), "sudo", "true"])
            )
        return Command(way.command(argv), way.stdin)

    def _on_terminal(self, argv: Sequence[str], *, has_terminal: bool) -> list[str]:
        there = argv if self.host.supervisor == "launchd" else ["sh", "-c", AS_ROOT, "sh", *argv]
        # With a terminal sudo can ask, and Ctrl-C ends the remote command. ssh then prints a message when the
        # connection ends, unless only errors are logged.
        options = ("-t" if has_terminal else "-T", "-o", "LogLevel=ERROR")
        # A user's shell outlasts a pause of the network.
        ssh = ssh_login.command(self._known_ssh(), *options, patience=ssh_login.LOGIN_PATIENCE)
        return [*ssh, "--", shlex.join(there)]

    def _unprivileged(self, argv: Sequence[str]) -> list[str] | None:
        return [*ssh_login.shared(ssh), shlex.join(argv)] if (ssh := self._ssh()) else None

    def run_as_user(self, script: str) -> str | None:
        ssh = self._ssh()
        return ssh_login.run_as_user(self.environment, self.host.name, ssh, script).output if ssh else None

    def lost(self) -> Fault | None:
        return absent.lost(self.environment).get(tuple(self._ssh()))

    def _python(self, *, privileged: bool = True) -> list[str]:
        return self._way().python if privileged else ["python3"]

    def by_hand(self, line: str) -> tuple[str, str]:
        ssh, *enter = self._ssh() or ("ssh", self.host.name)
        return f" on {self.host.name}", shlex.join([ssh, "-t", *enter, line])

    def _routes(self, endpoints: Mapping[str, Endpoint]) -> tuple[dict[str, Address], dict[str, str]]:
        """Split the host's servers into those that this machine reaches directly and those that need a
        tunnel. Returns both by name, the second with their addresses as seen on the host.
        """

        def place(endpoint: Endpoint) -> Address | None:
            here = reachable(self.host, endpoint)
            is_direct = not endpoint.is_loopback and _answers(here.host, here.port)
            return (here.host, here.port) if is_direct else None

        with ThreadPoolExecutor(len(endpoints) or 1) as pool:
            places = pool.map(place, endpoints.values())
        direct, tunnelled = {}, {}
        for (name, endpoint), address in zip(endpoints.items(), places, strict=True):
            if address:
                direct[name] = address
            else:
                tunnelled[name] = str(replace(endpoint, host=ANY.get(endpoint.host, endpoint.host)))
        return direct, tunnelled

    @contextlib.contextmanager
    def addresses(self, endpoints: Mapping[str, Endpoint]) -> Iterator[dict[str, Address]]:
        direct, tunnelled = self._routes(endpoints)
        with contextlib.ExitStack() as stack:
            if tunnelled and not self.lost():
                try:
                    near = stack.enter_context(self._tunnel(list(tunnelled.values())))
                    direct |= dict(zip(tunnelled, near, strict=True))
                except Refused as error:
                    absent.note(self.environment, self._ssh(), error.faults[0])
                    if not self.lost():
                        raise
            yield direct

    def tunnel_command(self, endpoints: Mapping[str, Endpoint]) -> str:
        there = () if self.lost() else self._routes(endpoints)[1].values()
        if not there:
            return ""
        ssh, *enter = self._known_ssh()
        forwards = [word for at in there for word in ("-L", f"{at.rpartition(':')[2]}:{at}")]
        return shlex.join([ssh, "-N", *forwards, *enter])

    @contextlib.contextmanager
    def _tunnel(self, there: Sequence[str]) -> Iterator[list[Address]]:
        """Open a tunnel to addresses on the host; yields a local address for each of them."""
        ssh, name = self._known_ssh(), self.host.name
        # `cat` ends when standard input is closed, so the tunnel ends with this process in any case.
        command = f"echo {shlex.quote(READY)}; cat"
        for left in reversed(range(TRIES)):
            ports = _free(len(there))
            pairs = zip(ports, there, strict=True)
            forwards = [word for port, at in pairs for word in ("-L", f"127.0.0.1:{port}:{at}")]
            argv = [*ssh_login.command(ssh, *OPTIONS, "-o", "ExitOnForwardFailure=yes", *forwards), command]
            with contextlib.ExitStack() as stack:
                try:
                    stack.enter_context(programs.background(argv, ready=READY, seconds=TUNNEL_TIMEOUT))
                except StackError as error:
                    errors = [line for line in error.log if line.strip()] or [error.message]
                    if left and any("Address already in use" in line for line in errors):
                        continue
                    if lost := ssh_login.unreachable(name, ssh, "\n".join(errors)):
                        raise Refused.of([lost]) from error
                    raise StackError(
                        f"no tunnel to host {name}: {errors[-1].strip()}", shlex.join([*ssh, "true"])
                    ) from error
                yield [("127.0.0.1", port) for port in ports]
                return


def reachable(host: Host, endpoint: Endpoint) -> Endpoint:
    """The endpoint of a remote host, with that host's address if the server listens on all addresses."""
    return replace(endpoint, host=host.address) if endpoint.host in ANY else endpoint


def _answers(address: str, port: int) -> bool:
    """Whether this machine reaches an address; a host that refuses the connection is reachable too."""
    try:
        socket.create_connection((address, port), CONNECT_TIMEOUT).close()
    except ConnectionRefusedError:
        return True
    except OSError:
        return False
    return True


def _free(count: int) -> list[int]:
    """Ports of this machine that are free at the moment."""
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [int(each.getsockname()[1]) for each in sockets]
