"""Lists the paths, names and addresses that a service's error names or implies, so that they are tried."""

from __future__ import annotations

import ipaddress
import os
import re
from collections.abc import Sequence
from pathlib import Path

from ...host.obstacles import READ, RUN, WRITE
from .trial import CONNECT, EITHER, RESOLVE, Need

# What the C library reads for every program, to find its account and to resolve names.
RESOLVER = ("/etc/hosts", "/etc/resolv.conf", "/etc/nsswitch.conf")
SYSTEM = ("/etc/passwd", "/etc/group", *RESOLVER)
# The words of an error about a path and about an address; Erlang has the names of the error numbers.
OF_PATH = re.compile(
    r"(?i)denied|not permitted|read-only|no space|quota|cannot open|\be(?:acces|perm|rofs|nospc)\b"
)
OF_ADDRESS = re.compile(r"(?i)connect(?!ed to|ion <)|nothing answers|waiting for|resolve|host name|for host")
# An error that does not say whether the path was to be read or written has one of these if it was read.
READS = re.compile(r"(?i)(?<![a-z])(?:read(?!-only)|load|import|execut)")
PATH = re.compile(r"""['"`](/[^'"`\\]+)\\?['"`]|(?<![\w:/.'"`~-])(/[\w@.+/-]*\w)""")
HOST = r"(?<![\w.-])([A-Za-z0-9][\w.-]*)"
ADDRESSES = (
    re.compile(rf"{HOST}:(\d{{2,5}})(?!\d|:\S)"),
    re.compile(rf"""["']{HOST}["'](?: \(\S+\))?,? (?:port[ =])?(\d{{2,5}})\b"""),
)
NAME = re.compile(rf"""(?:host name|for host|resolve) ["'`]?{HOST}""")
# {words of an error that does not name what has failed: the needs that they stand for}
IMPLIED = {
    r"SemLock\(|_semlock": [Need(WRITE, "/dev/shm")],
    r"No usable temporary directory": [Need(WRITE, "/tmp")],
}
# So many paths and addresses of an error are tried.
MOST = 6


def named(error: Sequence[str], working_dir: str) -> list[Need]:
    """The needs that a service's `error` names or implies. Only a line that reports a refusal counts, so that
    neither the files of a traceback nor the addresses of clients are tried.
    """
    needs = []
    for line in error:
        if OF_PATH.search(line):
            paths = [quoted or bare for quoted, bare in PATH.findall(line)]
            paths = paths or [
                os.path.normpath(f"{working_dir}/{one}") for one in re.findall(r": '([^']+)'", line)
            ]
            needs += [Need(_action(line, path), path) for path in paths]
        if OF_ADDRESS.search(line):
            pairs = (pair for pattern in ADDRESSES for pair in pattern.findall(line))
            needs += [Need(CONNECT, f"{host}:{port}") for host, port in pairs if _may_be_tried(host, port)]
            needs += [Need(RESOLVE, name) for name in NAME.findall(line)]
    return list(dict.fromkeys(needs))[:MOST]


def missing(error: Sequence[str]) -> list[str]:
    """The paths and the names of libraries that a service's `error` says are not there."""
    lines = [line for line in error if re.search(r"(?i)no such file|not found|\benoent\b", line)]
    paths = [quoted or bare for line in lines for quoted, bare in PATH.findall(line)]
    libraries = [name for line in lines for name in re.findall(r"(?<![\w/.-])lib[\w.+-]*\.so[\d.]*", line)]
    return [*libraries, *(path for path in paths if not os.path.exists(path))][:MOST]  # noqa: PTH110


def implied(log: Sequence[str]) -> list[Need]:
    """The needs that errors in a service's log stand for without naming them."""
    text = "\n".join(log)
    needs = (need for words, needs in IMPLIED.items() if re.search(words, text) for need in needs)
    return [need for need in needs if Path(need.target).exists()]


def _action(line: str, path: str) -> str:
    """What a program has tried with a path, as far as the line of its error and the path's name tell."""
    if re.search(r"(?i)\bexec|spawn", line):
        return RUN
    if READS.search(line.replace(path, "")):
        return READ
    is_written = re.search(r"(?i)writ|creat|sav|read-only|space|\blog|erofs|enospc", line)
    return WRITE if is_written or not os.path.isfile(path) else EITHER  # noqa: PTH113


def _may_be_tried(host: str, port: str) -> bool:
    """Whether this is a server's address: no time of day, and not where clouds hand out credentials."""
    try:
        is_server = not ipaddress.ip_address(host).is_link_local
    except ValueError:
        is_server = any(map(str.isalpha, host)) and not host.startswith("metadata")
    return is_server and int(port) < 2**16
