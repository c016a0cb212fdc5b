"""Calls a function of module_utils as a connection does: packed, in a Python that has none of our files."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Callable
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call


def in_child(function: Callable[..., Any], /, **arguments: Any) -> Any:
    call = Call.of(function, **arguments)
    words, stdin = call.packed()
    done = subprocess.run([sys.executable, *words], input=stdin, capture_output=True, text=True, timeout=60)
    return call.result(done.stdout, done.stderr)
