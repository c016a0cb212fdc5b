"""What `breakpoint()` does under `dev` (PYTHONBREAKPOINT): pdb on the terminal of `dev`, in any process.

RABBITRY_DEBUGGER is the socket of rabbitry/dev/debugger.py, which serves one connection at a time. It
answers PROMPT with the terminal's descriptors, and holds the log back until RUNS or the connection's end.
"""

from __future__ import annotations

import os
import pdb
import socket
import struct
import sys
import threading
from types import FrameType
from typing import Any

PROMPT, RUNS = b"?", b"."
DESCRIPTORS = struct.Struct("2i")

_thread = threading.local()


class Debugger(pdb.Pdb):
    """A pdb that borrows the terminal of `dev`, from its first prompt until `continue` or `quit`."""

    def __init__(self, address: str) -> None:
        super().__init__(stdout=sys.stdout, nosigint=True)
        self.address, self.prompt = address, "(Pdb) "
        self.connection: socket.socket | None = None
        self.is_done = False

    def interaction(self, *arguments: Any) -> None:
        if self.connection is None:
            self.connection = socket.socket(socket.AF_UNIX)
            self.connection.connect(self.address)
        self.connection.sendall(PROMPT)
        # Python 3.8 lacks `socket.recv_fds`.
        ((_, _, descriptors),) = self.connection.recvmsg(1, socket.CMSG_SPACE(DESCRIPTORS.size))[1]
        keyboard, screen = DESCRIPTORS.unpack(descriptors)
        self.is_done = False
        try:
            with os.fdopen(keyboard) as self.stdin, os.fdopen(screen, "w", buffering=1) as self.stdout:
                super().interaction(*arguments)
        finally:
            self.stdout = sys.stdout
            self.connection.sendall(RUNS)
            if self.is_done:
                self.connection.close()
                self.connection = None

    def set_continue(self) -> None:
        self.is_done = True
        super().set_continue()

    def set_quit(self) -> None:
        self.is_done = True
        super().set_quit()


def stop(*_: object, **__: object) -> None:
    """Handle `breakpoint()`: start pdb in the caller, or without `dev --debug` print that it is skipped."""
    stop_in(sys._getframe(1))


def stop_in(frame: FrameType) -> None:
    if address := os.environ.get("RABBITRY_DEBUGGER"):
        # A second debugger would wait for the terminal that the first one has while it steps.
        if getattr(_thread, "debugger", None) is None or _thread.debugger.connection is None:
            _thread.debugger = Debugger(address)
        _thread.debugger.set_trace(frame)
    else:
        place = f"{frame.f_code.co_filename}:{frame.f_lineno}"
        os.write(2, f"the breakpoint at {place} is skipped; `dev --debug` stops there\n".encode())
