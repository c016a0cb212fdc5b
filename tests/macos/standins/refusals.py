"""Makes Python on the stand-in lack what it lacks on a Mac, and refuse what macOS refuses."""

import errno
import grp
import importlib
import os
import socket
import sys
from contextlib import suppress

# Python's documentation gives these for Linux, and not for macOS.
LINUX_ONLY = {
    "os": "getxattr listxattr removexattr setxattr O_PATH O_TMPFILE O_NOATIME fdatasync pipe2 posix_fallocate"
    " getresuid setresuid getresgid setresgid sched_getaffinity memfd_create pidfd_open eventfd unshare",
    "fcntl": "F_GETPIPE_SZ F_SETPIPE_SZ",
    "resource": "prlimit",
    "signal": "sigtimedwait sigwaitinfo pidfd_send_signal",
    "socket": "SO_PEERCRED",
    "time": "CLOCK_BOOTTIME",
}
# `sun_path` has 104 bytes in xnu's un.h, and 108 on Linux.
SOCKET_PATH = 103
RECORDS = "/var/tmp/started"


def refuse(code: int) -> None:
    raise OSError(code, os.strerror(code))


def audit(event: str, arguments: tuple) -> None:
    if event in ("socket.bind", "socket.connect"):
        check_address(event, arguments[1])
    elif event in ("socket.gethostbyaddr", "socket.gethostbyname", "socket.getaddrinfo"):
        if event == "socket.gethostbyaddr" or arguments[0] == socket.gethostname():
            record_lookup(event, arguments[0])
    elif event == "os.mkdir" or (event == "open" and arguments[2] & os.O_CREAT):
        check_name(arguments[0])


def check_address(event: str, address: object) -> None:
    """Of all addresses in 127.0.0.0/8 a Mac has only the first."""
    if isinstance(address, (str, bytes)) and len(address) > SOCKET_PATH:
        raise OSError("AF_UNIX path too long")
    if isinstance(address, tuple) and str(address[0]).startswith("127.") and address[0] != "127.0.0.1":
        refuse(errno.EADDRNOTAVAIL if event == "socket.bind" else errno.ETIMEDOUT)


def check_name(path: object) -> None:
    """APFS takes only names in UTF-8."""
    if not isinstance(path, int):
        try:
            os.fsencode(path).decode()
        except UnicodeDecodeError:
            refuse(errno.EILSEQ)


def record_lookup(event: str, name: str) -> None:
    """A Mac can take half a minute to look up its own name, so that is recorded like a program's start."""
    frame, callers = sys._getframe(2), []
    while frame:
        callers.append(str(frame.f_globals.get("__name__")))
        frame = frame.f_back
    # What the user's application looks up, as Django's server does, is its own matter.
    if not any("rabbitry" in caller or caller.startswith("ansible") for caller in callers):
        return
    starter = " < ".join(list(dict.fromkeys(callers))[:4])
    # An isolated unit test does not see this folder.
    with suppress(FileNotFoundError), open(f"{RECORDS}/{os.getpid()}", "a", encoding="utf-8") as file:  # noqa: PTH123
        file.write("\0".join([starter, "2", event, name, ""]))


def shutdown(self: socket.socket, how: int) -> None:
    """xnu's `soshutdown` refuses a socket without a peer, such as a listening one."""
    self.getpeername()
    socket.SocketType.shutdown(self, how)


def group_by_id(number: int, usual=grp.getgrgid) -> grp.struct_group:
    """Root's group is called `wheel`."""
    return usual(number) if number else grp.struct_group(("wheel", "*", 0, ["root"]))


def group_by_name(name: str, usual=grp.getgrnam) -> grp.struct_group:
    if name == "root":
        raise KeyError(f"getgrnam(): name not found: {name!r}")
    return group_by_id(0) if name == "wheel" else usual(name)


def install() -> None:
    for module, names in LINUX_ONLY.items():
        for name in names.split():
            vars(importlib.import_module(module)).pop(name, None)
    os.__all__[:] = [name for name in os.__all__ if hasattr(os, name)]
    os.process_cpu_count = os.cpu_count  # as the module `os` decides without `sched_getaffinity`
    socket.socket.shutdown = shutdown
    grp.getgrgid, grp.getgrnam = group_by_id, group_by_name
    sys.addaudithook(audit)
