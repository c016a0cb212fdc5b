"""Tells from a project's files that it has no result backend, so that the stack stores none of its results.

Any sign of a backend counts, and so does code that needs one. `up` then decides by the project's import.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from rabbitry.detect.parsing.source_files import SourceFiles

# The name of the setting, in any spelling; the stack's own settings expect its Redis.
NAMED = re.compile(rb"(?i)result[_.-]?backend|celery\w*backend|\bstack_(settings|django)\b")
# In code that uses Celery: a backend as an argument or a key, and what fails without one.
NEEDED = re.compile(
    rb"""\bbackend["']?\s*[=:]|(Async|Group)Result|\b(chord|group)\b\s*[(,\n]|\.(ready|successful|failed)\(\)"""
    rb"|\.(get|wait)\(\s*(\)|(timeout|propagate)=)|\bupdate_state\("
)
USES_CELERY = re.compile(rb"(?i)celery|\.(delay|apply_async|send_task)\(")
# Files other than Python's from which code may load Celery's settings.
CONFIGURATION = re.compile(r"\.env.*|.+\.(env|ya?ml|toml|ini|cfg|conf)|(config|settings).*\.json")


def has_no_backend(files: SourceFiles, variables: Iterable[str]) -> bool:
    """Whether nothing in the project names or needs a result backend. `variables` are the names of those
    that its deployment sets.
    """
    others = [name for name in files.names if CONFIGURATION.fullmatch(name.name)]
    code = [files.text(name) for name in files.python()]
    texts = [*code, *map(files.text, others), *(name.encode() for name in variables)]
    return not (
        files.unreadable
        or any(NAMED.search(text) for text in texts)
        or any(USES_CELERY.search(text) and NEEDED.search(text) for text in code)
    )
