"""The pins by which apt keeps RabbitMQ and its Erlang in their series, and how Rabbitry looks past them.

The role rabbitmq writes the file. It only lowers other series, so apt still installs a series' fixes.
"""

from __future__ import annotations

import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

FILE = Path("/etc/apt/preferences.d/rabbitry-series")
SERVER = "rabbitmq-server"


def are_in_the_way(names: Sequence[str]) -> bool:
    """Whether the request for these packages (`name` or `name=version`) chooses the series itself.

    A RabbitMQ that is not installed has no series to keep, and another release needs its own Erlang.
    """
    return any(name == SERVER or (name.startswith((SERVER, "erlang-")) and "=" in name) for name in names)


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
