"""Makes the programs that stay on hosts: the watcher and the daily backup."""

from __future__ import annotations

from ..module_utils.packing import pack


def packed_program(module: str) -> str:
    """A Python program that runs a module of module_utils, such as `watch.service`, without other files."""
    return pack.script(module)
