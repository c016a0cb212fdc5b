"""Tries paths, names and addresses as an account, in a process of its own. It changes nothing."""

from __future__ import annotations

import json
import os
import pwd
import subprocess
import sys
from collections.abc import Sequence
from typing import NamedTuple

from ...host import programs

RESOLVE, CONNECT = "resolve", "connect"
# Like writing a folder, for the files in it that belong to the account.
KEEP = "keep"
# Reading a file, and if that works writing it.
EITHER = "either"
REFUSED, TIMED_OUT = "Connection refused", "no answer within 2 s"
SECONDS = 8
# It begins as root and imports all that it needs, since the account may be kept from Python itself. It
# prints each failure at once, since a resolver or a mount may hang.
PROGRAM = f"""import encodings.idna, itertools, json, os, socket, sys, threading
ids, needs = json.load(sys.stdin)
if ids:
    os.setgroups(ids[2:]), os.setgid(ids[1]), os.setuid(ids[0])
MODES = {{"run": os.X_OK, "enter": os.X_OK, "read": os.R_OK, "write": os.W_OK}}

def fail(*failure):
    os.write(1, json.dumps(failure).encode() + b"\\n")

def above(path):
    return [*above(os.path.dirname(path)), os.path.dirname(path)] if path.strip("/") else []

def path(action, target, real):
    for folder in (*above(target), *above(real)):
        if os.path.isdir(folder) and not os.access(folder, os.X_OK):
            return fail("enter", folder, "")
    if action == "write" and not os.path.exists(real):
        new = next(one for one in (*above(real), real) if not os.path.exists(one))
        os.access(os.path.dirname(new), os.W_OK) or fail(action, os.path.dirname(new), new)
    elif not os.access(target, MODES[action]):
        fail(action, target, "")

def keep(folder):
    inside = (os.path.join(top, one) for top, *names in os.walk(folder) for one in sum(names, []))
    for one in itertools.islice(inside, 5000):
        try:
            status = os.lstat(one)
        except OSError:
            continue
        is_own = status.st_uid == os.getuid() and status.st_mode & 0o200 and not os.path.islink(one)
        if is_own and not os.access(one, os.W_OK) and os.path.exists(one):
            return fail("write", one, "")

def address(action, target):
    host, _, port = target.rpartition(":") if action == "connect" else (target, "", "")
    try:
        socket.getaddrinfo(host, None)
    except OSError as error:
        return fail("resolve", host, error.strerror)
    try:
        port and socket.create_connection((host, int(port)), 2).close()
    except OSError as error:
        fail(action, target, error.strerror if error.errno else {TIMED_OUT!r})

for action, target, real in needs:
    if action == "either":
        path("write" if os.access(target, os.R_OK) else "read", target, real)
    elif action in MODES:
        path(action, target, real)
    elif action == "keep":
        keep(target)
    else:
        threading.Thread(target=address, args=(action, target)).start()
"""


class Need(NamedTuple):
    """What a service must be able to do with a path, a host's name, or an address `host:port`."""

    action: str
    target: str


class Failure(NamedTuple):
    """What an account could not do: its need, or the step before it, such as entering a folder above.

    `detail` is the error of a name or an address, or the path that a folder was to get.
    """

    action: str
    target: str
    detail: str


def failures(user: str, needs: Sequence[Need]) -> list[Failure]:
    """Try the `needs` as an account; without root only this process's own can be tried.

    Raises KeyError for an unknown account, and OSError if the trial cannot be made.
    """
    account = pwd.getpwnam(user)
    if os.geteuid() not in (0, account.pw_uid):
        raise OSError(f"only root can act as `{user}`")
    is_own = os.geteuid() == account.pw_uid
    ids = [] if is_own else [account.pw_uid, account.pw_gid, *os.getgrouplist(user, account.pw_gid)]
    given = json.dumps([ids, [(*need, os.path.realpath(need.target)) for need in needs]])
    try:
        done = programs.run([sys.executable, "-I", "-S", "-c", PROGRAM], SECONDS, input=given, cwd="/")
    except subprocess.TimeoutExpired as late:
        if not late.stdout:
            raise OSError(f"looking up a host name or a path took longer than {SECONDS} s") from None
        printed = late.stdout.decode()
    else:
        if done.returncode:
            raise OSError(done.stderr.strip().rpartition("\n")[2] or f"exit status {done.returncode}")
        printed = done.stdout
    return list(dict.fromkeys(Failure(*json.loads(line)) for line in printed.splitlines()))
