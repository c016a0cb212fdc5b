"""Makes the operating system refuse all connections of this process and of its children.

The drivers of PostgreSQL and MySQL connect in C, where no hook of Python sees them.
"""

from __future__ import annotations

import ctypes
import errno
import os
import struct

# {processor: Linux's number of the system call `connect`}
CONNECT = {"x86_64": 42, "aarch64": 203, "arm64": 203, "riscv64": 203}
# From linux/prctl.h, linux/seccomp.h and linux/bpf_common.h.
SET_NO_NEW_PRIVS, SET_SECCOMP, MODE_FILTER = 38, 22, 2
LOAD_NUMBER, IF_EQUAL, RETURN = 0x20, 0x15, 0x06
ERRNO, ALLOW = 0x00050000, 0x7FFF0000
MACOS_PROFILE = b"(version 1)(allow default)(deny network-outbound)"


def refuse_connections() -> None:
    """From now on, `connect` fails. Raises OSError on a system that cannot ensure that."""
    libc = ctypes.CDLL(None, use_errno=True)
    if hasattr(libc, "sandbox_init"):
        is_closed = libc.sandbox_init(MACOS_PROFILE, ctypes.c_uint64(0), ctypes.byref(ctypes.c_char_p())) == 0
    else:
        steps = [(LOAD_NUMBER, 0, 0, 0), (IF_EQUAL, 0, 1, CONNECT.get(os.uname().machine, 0xFFFF))]
        steps += [(RETURN, 0, 0, ERRNO | errno.ECONNREFUSED), (RETURN, 0, 0, ALLOW)]
        code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
        libc.prctl(SET_NO_NEW_PRIVS, *map(ctypes.c_ulong, (1, 0, 0, 0)))
        libc.prctl(
            SET_SECCOMP, ctypes.c_ulong(MODE_FILTER), struct.pack("HP", len(steps), ctypes.addressof(code))
        )
        # Without the filter, a socket that does not exist gives another error.
        is_closed = libc.connect(-1, None, 0) != 0 and ctypes.get_errno() == errno.ECONNREFUSED
    if not is_closed:
        raise OSError("this system cannot keep an import away from your databases")
