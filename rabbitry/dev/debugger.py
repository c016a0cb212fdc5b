"""Lends the terminal to one process at a time that stands at a breakpoint."""

from __future__ import annotations

import socket
import threading
from contextlib import suppress
from pathlib import Path

from rabbitry.dev.log import Log
from rabbitry.injected.rabbitry_breakpoint import PROMPT


class Terminal:
    """Lends the terminal of `dev` to one process at a time that has reached a breakpoint. It listens at the
    socket `address`; injected/rabbitry_breakpoint.py is the other end.
    """

    def __init__(self, address: Path, log: Log) -> None:
        self.address, self._log = address, log
        self.is_lent = False
        self._server = socket.socket(socket.AF_UNIX)
        self._server.bind(str(address))
        self._server.listen(socket.SOMAXCONN)
        threading.Thread(target=self._serve, daemon=True).start()

    def _serve(self) -> None:
        while True:
            with self._server.accept()[0] as connection, suppress(OSError):
                self.is_lent = True
                while asked := connection.recv(1):
                    self._log.hold(asked == PROMPT)
                    if asked == PROMPT:
                        socket.send_fds(connection, [PROMPT], [0, 1])
            self.is_lent = False
            self._log.hold(False)
