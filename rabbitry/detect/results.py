"""Tells from a project's files that it has no result backend, so that the stack stores none of its results.

Any sign of a backend counts, and so does code that needs one. `up` then decides by the project's import.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable

from rabbitry.detect.parsing.source_files import SourceFiles

# The name of the setting, in any spelling; the stack's own settings expect its Redis.
NAMED = re.compile(rb"(?i)result[_.-]?backend|celery\w*backend|\bstack_(settings|django)\b")
# In code that uses Celery: a backend as an argument or a key, and what fails without one.
NEEDED = re.compile(
    rb"""(?m)\bbackend(\s*=|["'])|(Async|Group)Result|(?<![.\w])(celery\.)?(chord|group)\s*([(,]|$)"""
    rb"|\.(ready|successful|failed)\(\)|\.(get|wait)\(\s*(\d*\)|(timeout|propagate)=)|\bupdate_state\("
)
USES_CELERY = re.compile(rb"(?i)celery|\.(delay|apply_async|send_task)\(")
# Files other than Python's from which code may load Celery's settings.
CONFIGURATION = re.compile(r"\.env.*|.+\.(env|ya?ml|toml|ini|cfg|conf)|(config|settings).*\.json")


def has_no_backend(files: SourceFiles, variables: Iterable[str]) -> bool:
    """Whether nothing in the project names or needs a result backend. `variables` are the names of those
    that its deployment sets.
    """
    others = [files.text(name) for name in files.names if CONFIGURATION.fullmatch(name.name)]
    if any(map(NAMED.search, (*others, *map(str.encode, variables)))):
        return False
    # Only the few files with a sign are parsed, to see it without their comments.
    code = (ast.unparse(files.tree(name)).encode() for name in files.python() if _has_sign(files.text(name)))
    return not (any(map(_has_sign, code)) or files.unreadable)


def _has_sign(code: bytes) -> bool:
    return bool(NAMED.search(code) or (USES_CELERY.search(code) and NEEDED.search(code)))
