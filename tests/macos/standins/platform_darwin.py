"""Appended to Python's own module platform: this machine says that it is a Mac, and has no /proc.

Whoever chooses binaries (pip, uv) is told the truth.
"""

import os as _os
import sys as _sys

_CHOOSES_BINARIES = any(
    _word.rpartition("/")[2] in ("pip", "pip3", "__pip-runner__.py") or "get_interpreter_info" in _word
    for _word in getattr(_sys, "orig_argv", [])
)
if not _CHOOSES_BINARIES:

    def system() -> str:
        return "Darwin"

    def machine() -> str:
        return "MACHINE"  # filled in when this file is appended

    def mac_ver(*_: object) -> tuple[str, tuple[str, str, str], str]:
        return "15.1", ("", "", ""), machine()

    def _refuse_proc(path: object) -> None:
        if f"{path}/".startswith(("/proc/", "/sys/")):
            raise FileNotFoundError(2, "No such file or directory", path)

    def _audit(event: str, arguments: tuple[object, ...]) -> None:
        if event in ("open", "os.listdir", "os.scandir"):
            _refuse_proc(arguments[0])

    def _without_proc(usual):
        def look(path, *arguments, **options):
            _refuse_proc(path)
            return usual(path, *arguments, **options)

        for supported in (_os.supports_dir_fd, _os.supports_fd, _os.supports_follow_symlinks):
            if usual in supported:
                supported.add(look)
        look.__name__ = usual.__name__
        return look

    _sys.addaudithook(_audit)
    _os.stat, _os.lstat, _os.readlink = map(_without_proc, (_os.stat, _os.lstat, _os.readlink))
