"""Makes this machine look empty to Python: no files, programs, accounts, ports or processes but a test's own.

What is hidden does not exist: a file is not found, a port refuses, an account is unknown. That holds for root
too. It is no sandbox: a shell or a C library still reaches every path. Only the standard library is imported.
"""

from __future__ import annotations

import builtins
import errno
import functools
import grp
import io
import os
import pwd
import re
import socket
import sys
from collections import namedtuple

VARIABLE = "TEST_VIEW_OF_MACHINE"
# The checkout, further folders and programs that a test may use, an empty folder, and the test's process.
View = namedtuple("View", "root folders programs empty pid")

# What every machine has, and that says nothing of its use.
SYSTEM = re.compile(
    r"/(dev|sys|proc|tmp|(etc|usr/lib)/(os-release|ssl|pki)|etc/localtime|usr/share/zoneinfo|System)(/|$)"
)
PROCESS = re.compile(r"/proc/(\d+)")
# Directories that exist, and whose content is hidden.
EMPTY = re.compile(r"/(etc|home|opt|run|srv|usr(/local)?|(usr/(local/)?)?(s?bin|lib)|var(/lib|/log)?)?$")
# Programs that work only on what they are given.
TOOLS = re.compile(
    r"python[\d.]*|(ba|da|z)?sh|fish|git|openssl|age|ssh-keygen|tar|gzip|env|true|false|sleep|timeout|test|date"
    r"|cat|echo|printenv|printf|head|tail|tee|sed|grep|awk|cut|tr|sort|wc|xargs|cksum|base64|id|uname|nohup|setsid"
    r"|ls|find|cp|mv|rm|ln|mkdir|rmdir|mktemp|touch|chmod|readlink|realpath|dirname|basename"
)
# What `up` leaves in the checkout.
IN_CHECKOUT = (".state", "compose/.env")
ACCOUNTS = ("root", "wheel", "daemon", "nobody", "nogroup")
# A test's server takes the port that the system gives it. A port below those is a service's.
FIRST_FREE_PORT = 32768
# The way to /proc that `is_hidden` does not ask about.
UNCHECKED = "/proc/self/root/proc"
# The audit events that name paths, and how many.
PATH_EVENTS = {
    **dict.fromkeys(("open", "os.chdir", "os.chmod", "os.chown", "os.listdir", "os.scandir", "os.mkdir"), 1),
    **dict.fromkeys(("os.remove", "os.rmdir", "os.truncate", "os.utime", "shutil.rmtree"), 1),
    **dict.fromkeys(("os.link", "os.rename"), 2),
}
EVENTS = {*PATH_EVENTS, "os.symlink", "subprocess.Popen", "os.kill", "os.killpg"}

_view: View | None = None
# How the paths begin that the view shows, and those in the checkout that it hides.
_shown = _left_by_up = ()
# The processes that were there before the test's own process; a test may ask for each many times.
_older: set[int] = set()
_open, _stat = io.open, os.stat


def show_only(view: View | None) -> None:
    """Hide all that `view` does not name from now on; None shows the machine again."""
    global _view, _shown, _left_by_up
    _install()
    _older.clear()
    if view:
        _shown = tuple(f"{folder}/" for folder in (view.root, *view.folders))
        _left_by_up = tuple(f"{view.root}/{name}/" for name in IN_CHECKOUT)
    _view = view


def is_hidden(path: object) -> bool:
    """Whether a test must not see this path. A single name may be in a folder that the test holds open."""
    if _view is None or not isinstance(path, (str, bytes, os.PathLike)):
        return False
    name = os.fsdecode(path)
    if "/" not in name:
        return False
    if name[0] != "/" or "//" in name or "./" in f"{name}/":
        name = os.path.abspath(name)  # noqa: PTH100 - pathlib is slow to import
    # Nearly every path of a run ends here, and there are millions.
    if f"{name}/".startswith(_shown):
        return f"{name}/".startswith(_left_by_up)
    if process := PROCESS.match(name):
        return process[1] != "1" and _is_other_process(int(process[1]))
    if SYSTEM.match(name) or _is_below(name, *filter(os.path.isabs, map(str, sys.path))):
        return False
    folder, _, program = name.rpartition("/")
    return not (folder.endswith(("bin", "shims")) and (TOOLS.fullmatch(program) or program in _view.programs))


def _is_other_process(pid: int) -> bool:
    """Whether a process exists that the test has not started; a test's daemon is known by its environment."""
    if pid in (_view.pid, os.getpid()):
        return False
    if pid in _older:
        return True
    try:
        parent, start = _parent_and_start(pid)
        if start < _start_of_test(_view.pid):
            _older.add(pid)
            return True
        if parent > 1 and not _is_other_process(parent):
            return False
        with _open(f"{UNCHECKED}/{pid}/environ", "rb") as file:
            return f"{VARIABLE}={tuple(_view)!r}".encode() not in file.read()
    except OSError as error:
        return isinstance(error, PermissionError)


def _parent_and_start(pid: int) -> tuple[int, int]:
    with _open(f"{UNCHECKED}/{pid}/stat", "rb", 0) as file:
        fields = file.read().rpartition(b")")[2].split()
    return int(fields[1]), int(fields[19])


@functools.lru_cache(maxsize=1)
def _start_of_test(pid: int) -> int:
    return _parent_and_start(pid)[1]


def _is_below(name: str, *folders: str) -> bool:
    return f"{name}/".startswith(tuple(f"{folder}/" for folder in folders))


def _refuse(code: int, subject: object) -> None:
    raise OSError(code, os.strerror(code), subject)


def _audit(event: str, arguments: tuple) -> None:
    if event not in EVENTS or _view is None:
        return
    if event in ("open", "os.chdir") and not _is_missing(arguments[0]):
        return
    if event in PATH_EVENTS:
        for path in filter(is_hidden, arguments[: PATH_EVENTS[event]]):
            _refuse(errno.EACCES if event == "os.mkdir" else errno.ENOENT, path)
    elif event == "os.symlink" and is_hidden(arguments[1]):
        _refuse(errno.ENOENT, arguments[1])
    elif event == "subprocess.Popen":
        _check_program(os.fsdecode(arguments[0]), arguments[3])
    elif event in ("os.kill", "os.killpg") and arguments[1] and _is_other_process(abs(arguments[0])):
        _refuse(errno.ESRCH, arguments[0])


def _check_program(program: str, environment: dict[str, str] | None) -> None:
    for path in (
        [program] if "/" in program else [f"{one}/{program}" for one in os.get_exec_path(environment)]
    ):
        try:
            _stat(path)
        except OSError:
            continue
        if is_hidden(path):
            _refuse(errno.ENOENT, program)
        return


def _is_missing(path: object) -> bool:
    """Whether a path is hidden, and is no directory that must exist for those that are not."""
    if not is_hidden(path):
        return False
    name = os.path.abspath(os.fsdecode(path))  # noqa: PTH100 - as above
    shown = (_view.root, *_view.folders, *map(str, sys.path), sys.executable)
    return not (EMPTY.match(name) or any(_is_below(one, name) for one in shown))


def _looking(usual):
    def look(path, *arguments, **options):
        if _is_missing(path):
            _refuse(errno.ENOENT, os.fspath(path))
        return usual(path, *arguments, **options)

    return look


def _reading_folder(usual):
    def read(path="."):
        return usual(_view.empty if is_hidden(path) and not _is_missing(path) else path)

    return read


def _asking(usual):
    return lambda path, *arguments, **options: not _is_missing(path) and usual(path, *arguments, **options)


def _opening(usual):
    def open_(file, *arguments, **options):
        stream = usual(file, *arguments, **options)
        if _view is None or not str(file).startswith("/proc/net/tcp"):
            return stream
        with stream:
            head, *rows = stream
        own = (row for row in rows if int(row.split()[1].partition(":")[2], 16) >= FIRST_FREE_PORT)
        return io.StringIO("".join([head, *own]))

    return open_


def _is_known(entry) -> bool:
    own = [os.getuid()] if isinstance(entry, pwd.struct_passwd) else [os.getgid(), *os.getgroups()]
    return _view is None or entry[0] in ACCOUNTS or entry[2] in own


def _at_home(entry):
    """The user's account has the test's home folder."""
    if _view is None or not isinstance(entry, pwd.struct_passwd) or entry.pw_uid != os.getuid():
        return entry
    return pwd.struct_passwd((*entry[:5], os.environ.get("HOME", "/nonexistent"), entry.pw_shell))


def _finding(usual):
    def find(*key, **named):
        if not _is_known(entry := usual(*key, **named)):
            raise KeyError(f"{usual.__name__}(): not found: {key or named}")
        return _at_home(entry)

    return find


def _listing(usual):
    return lambda: [_at_home(entry) for entry in usual() if _is_known(entry)]


def _is_of_service(address: object) -> bool:
    if isinstance(address, tuple):
        return _view is not None and isinstance(address[1], int) and 0 < address[1] < FIRST_FREE_PORT
    return is_hidden(address)


def _connecting(usual):
    def connect(self, address):
        if _is_of_service(address) and self.type == socket.SOCK_STREAM:
            if usual.__name__ == "connect_ex":
                return errno.ECONNREFUSED
            _refuse(errno.ECONNREFUSED, address)
        return usual(self, address)

    return connect


def _binding(usual):
    """A service's port is free, and a test that takes it gets another one."""

    def bind(self, address):
        is_fixed = isinstance(address, tuple) and _is_of_service(address)
        return usual(self, (address[0], 0, *address[2:]) if is_fixed else address)

    return bind


@functools.lru_cache(maxsize=None)  # noqa: UP033 - Python 3.8
def _install() -> None:
    """Add the audit hook, and wrap the functions that have no audit event or whose answer is changed."""
    sys.addaudithook(_audit)
    for owner, names, wrap in (
        (os, "stat lstat readlink", _looking),
        (os, "listdir scandir", _reading_folder),
        (os, "access", _asking),
        (io, "open", _opening),
        (builtins, "open", _opening),
        (pwd, "getpwnam getpwuid", _finding),
        (grp, "getgrnam getgrgid", _finding),
        (pwd, "getpwall", _listing),
        (grp, "getgrall", _listing),
        (socket.socket, "connect connect_ex", _connecting),
        (socket.socket, "bind", _binding),
    ):
        for name in names.split():
            usual = getattr(owner, name)
            wrapped = functools.wraps(usual)(wrap(usual))
            setattr(owner, name, wrapped)
            for supported in (
                os.supports_dir_fd,
                os.supports_fd,
                os.supports_follow_symlinks,
                os.supports_effective_ids,
            ):
                if usual in supported:
                    supported.add(wrapped)
