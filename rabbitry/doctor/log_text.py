"""Reads a log of any size in parts."""

from __future__ import annotations

import io
import json
from collections.abc import Iterator
from typing import Any

# Characters of a part, which goes on to the end of its last line, but for no more than as many again.
PART = 2**20


def parts(stream: Any) -> Iterator[str]:
    """Yield the text of a binary log in UTF-8 or UTF-16 in large chunks; any other byte becomes U+FFFD."""
    buffered = io.BufferedReader(stream)
    text = io.TextIOWrapper(buffered, json.detect_encoding(buffered.peek(4)), "replace")
    while part := text.read(PART):
        yield part + text.readline(PART)
