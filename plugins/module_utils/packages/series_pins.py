"""The pins by which apt keeps RabbitMQ and its Erlang in their series, and how Rabbitry looks past them.

The role rabbitmq writes the file. It only prefers versions, so apt still installs a series' fixes.
"""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

FILE = Path("/etc/apt/preferences.d/rabbitry-series")
PINNED = ("rabbitmq-server", "erlang-")


@contextmanager
def lifted(is_wanted: bool = True) -> Iterator[tuple[str, ...]]:
    """Yield the options with which apt heeds all preferences but these pins; none unless that `is_wanted`."""
    if not (is_wanted and FILE.exists()):
        yield ()
        return
    with tempfile.TemporaryDirectory(prefix="rabbitry-preferences-") as folder:
        for path in FILE.parent.iterdir():
            if path != FILE:
                Path(folder, path.name).symlink_to(path)
        yield (f"-oDir::Etc::PreferencesParts={folder}",)
