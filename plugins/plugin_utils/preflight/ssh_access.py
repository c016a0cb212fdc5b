"""Explains why a host cannot be reached by ssh, or why the user cannot become root there."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...module_utils.host import files
from ...module_utils.messages.errors import not_reached
from ..fault import Fault
from ..inventory import group_files

ENTERED, PASSWORD, WRONG, REFUSED = "entered", "password", "wrong", "refused"
PREFIX = re.compile(r"^(Task failed: )?(Failed to connect to the host via ssh: )?(ssh: )?")
# Lines of ssh and Ansible that do not give the reason of a failure.
NOISE = re.compile(r"^(Warning: Permanently|ControlSocket |Shared connection |Connection to \S+ closed)")


@dataclass(frozen=True, kw_only=True)
class HostAccess:
    """How Ansible logs in to a host and becomes root there.

    `ssh` is the command that logs in, empty for other connections; `method` is sudo, su or the like. `given`
    says whether the inventory, in the directory `inventory`, has a password for that.
    """

    host: str
    ssh: Sequence[str]
    user: str
    method: str = "sudo"
    given: bool = False
    inventory: str = "inventory"
    connection: str = "ssh"
    """The name of Ansible's connection plugin."""

    @property
    def is_ssh(self) -> bool:
        return "ssh" in self.connection or "paramiko" in self.connection

    @property
    def who(self) -> str:
        """The user, as the subject of a message."""
        return f"`{self.user}`" if self.user else "the user"

    def shell(self, *words: str, terminal: bool = False) -> str:
        """Return a command line that the user can paste to run `words` on the host."""
        if self.connection.rpartition(".")[2] == "local":
            return shlex.join(words)
        if not self.is_ssh:
            module = ["-m", "raw", "-a", shlex.join(words)]
            return shlex.join(["ansible", "-i", self.inventory, self.host, *module])
        first, *rest = self.ssh or ["ssh", self.host]
        return shlex.join([first, *(["-t"] if terminal else []), *rest, *words])


@dataclass(frozen=True, kw_only=True)
class Login:
    """The inventory's ssh and sudo settings for a host. If `is_plain`, a command can use them to log in
    without Ansible.

    `sudo` is a shell word, "" for a host on which nobody becomes root; `password` is for sudo. `python` is
    the interpreter that the inventory names, and without one the first of `pythons` counts.
    """

    ssh: Sequence[str]
    user: str
    is_plain: bool
    sudo: str
    python: str
    pythons: Sequence[str]
    inventory: str
    password: str = field(default="", repr=False)
    is_local: bool = False

    def access(self, host: str) -> HostAccess:
        given = bool(self.password)
        return HostAccess(host=host, ssh=self.ssh, user=self.user, given=given, inventory=self.inventory)


def judge(access: HostAccess, text: str) -> tuple[str, Fault | None]:
    """Classify a failed login by its error message `text`. Returns (state, fault); the state is PASSWORD if
    sudo wants a password, WRONG if it rejects the given one, else REFUSED.
    """
    method, host, who = access.method, access.host, access.who
    if f"Missing {method} password" in text or "password is required" in text:
        path = group_files.file_for(Path(access.inventory, "host_vars"), host, new="vault.yml")
        is_encrypted = files.text_or_empty(path).startswith("$ANSIBLE_VAULT")
        # The vault refuses to create a file that exists, and to edit one that is not encrypted.
        verbs = ["edit"] if is_encrypted else ["encrypt", "edit"] if path.exists() else ["create"]
        vault = " && ".join(f".venv/bin/ansible-vault {verb} {shlex.quote(str(path))}" for verb in verbs)
        hint = f"{vault}   # ansible_become_password: …"
        return PASSWORD, Fault(f"{method} on {host} needs the password of {who}", hint)
    if f"Incorrect {method} password" in text:
        which = "in `ansible_become_password`" if access.given else "that was given"
        message = f"{method} on {host} does not accept the password {which} for {who}"
        return WRONG, Fault(message, access.shell(method, "-v", terminal=True))
    return REFUSED, login_fault(access, text)


def reason(text: str) -> str:
    """Return the line of ssh's or Ansible's error output that says why a login failed: the last that is not
    noise.
    """
    lines = [PREFIX.sub("", line.strip()) for line in text.splitlines()]
    reasons = [line for line in lines if line and not NOISE.match(line)]
    return reasons[-1].rstrip(".") if reasons else "no reason was given"


def login_fault(access: HostAccess, text: str) -> Fault:
    """A fault for a host that cannot be reached, refuses the login, or does not let the user become root."""
    method, host, who = access.method, access.host, access.who
    said, enter = reason(text), access.shell(*([] if access.is_ssh else [method]), "true")
    if "Could not resolve hostname" in text:
        address = access.ssh[-1].rpartition("@")[2] if access.ssh else host
        hint = f"getent hosts {address}   # or write its `ansible_host`"
        return not_reached(host, said, hint)
    if "Host key verification failed" in text or "HOST IDENTIFICATION HAS CHANGED" in text:
        changed = "has changed" in text or "HAS CHANGED" in text
        what = "has changed" if changed else "is not known here"
        return Fault(f"the ssh key of host {host} {what}", enter)
    if made := re.search(r'Failed to create temporary directory.*?mkdir -p "` echo (\S+) `', text, re.S):
        folder = made[1]
        hint = access.shell("ls", "-ld", folder)
        if folder in ("/tmp", "/var/tmp"):
            hint = (
                access.shell(method, "chmod", "1777", folder, terminal=True) + "   # unless its disk is full"
            )
        return Fault(f"{who} cannot create a directory in `{folder}` on host {host}", hint)
    if "Permission denied" in text:
        copy = shlex.join(["ssh-copy-id", *access.ssh[1:]]) if access.ssh else enter
        return Fault(f"host {host} accepts none of your ssh keys for {who}: {said}", copy)
    if re.search(r"not in the sudoers|may not run sudo|not allowed to", text):
        add = f"su -c '/usr/sbin/usermod -aG sudo {access.user}'"
        return Fault(f"{who} may not use {method} on host {host}", access.shell(add, terminal=True))
    if re.search(rf"{method}: (command )?not found|not found: {method}", text):
        install = f"su -c 'apt-get install {method}'"
        return Fault(f"host {host} has no `{method}`", access.shell(install, terminal=True))
    # Only the connection `local` has these words. sudo-rs wraps the question that Ansible has given it.
    if "waiting for become success" in text and "[sudo: " in text:
        return Fault(
            f"{method} on {host} asks for a password as sudo-rs does, and Ansible does not understand it",
            f"write `ansible_become_exe` for {host}: the path of a classic sudo there",
        )
    if "Timed out waiting for become success" in text:
        hint = f"time {method} true   # if that is quick, the machine was busy: repeat your command"
        return Fault(f"{method} on {host} did not answer in time", hint)
    if re.search(
        r"connect to host|[Tt]imed out|Timeout, server|No route|Connection (refused|closed|reset)", text
    ):
        return not_reached(host, said, enter)
    return Fault(f"a command as root failed for {who} on host {host}: {said}", enter)


# The options of Ansible's connection plugin `ssh` that decide the address, the user and the way there.
OPTIONS = (
    *("host", "port", "remote_user", "private_key_file", "ssh_executable"),
    *("host_key_checking", "timeout", "ssh_args", "ssh_common_args", "ssh_extra_args"),
)
# Ansible's default, in seconds, for a login.
TIMEOUT = 10
# Ansible keeps shared connections open; ours must end with the command that opened them.
SHARING = ("controlmaster", "controlpersist", "controlpath")


def command(options: Mapping[str, Any]) -> list[str]:
    """The ssh command up to and including the destination; `options` are {name in OPTIONS: value}.

    Extra arguments, such as jump hosts, are kept, but for those that share connections.
    """
    words = [str(options.get("ssh_executable") or "ssh")]
    for name in ("ssh_args", "ssh_common_args", "ssh_extra_args"):
        words += without_sharing(shlex.split(str(options.get(name) or "")))
    if options.get("host_key_checking") is False:
        words += ["-o", "StrictHostKeyChecking=no"]
    if options.get("timeout") not in (None, TIMEOUT):
        words += ["-o", f"ConnectTimeout={options['timeout']}"]
    if options.get("port"):
        words += ["-p", str(options["port"])]
    if options.get("private_key_file"):
        words += ["-i", str(Path(options["private_key_file"]).expanduser())]
    host, user = str(options["host"]), options.get("remote_user")
    return [*words, f"{user}@{host}" if user else host]


def without_sharing(words: list[str]) -> list[str]:
    """Arguments of ssh without those that share a connection: `-o Control…`, `-oControl…`, `-S path`."""
    kept: list[str] = []
    rest = iter(words)
    for word in rest:
        if word in ("-o", "-S"):
            value = next(rest, "")
            if word == "-o" and not is_sharing_option(value):
                kept += [word, value]
        elif not (word.startswith("-o") and is_sharing_option(word.removeprefix("-o"))):
            kept.append(word)
    return kept


def is_sharing_option(option: str) -> bool:
    """Whether a setting of ssh, `Name=value` or `Name value`, is about connection sharing."""
    return option.replace("=", " ").split(" ")[0].lower() in SHARING
