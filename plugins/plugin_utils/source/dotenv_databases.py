"""Finds the variables of a `.env` that name a database, by their values: code can read them in many ways."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping

from ...module_utils.releases.archive import Entry
from .text import as_text

SERVERS = "postg|pgsql|psql|mysql|maria|mssql|sqlserver|oracle|mongo|cockroach|clickhouse"
# A URL, also with a driver or as Celery's result backend, or the keywords of libpq and ODBC.
ADDRESS = re.compile(rf"(?:\w+[+:])?(?:{SERVERS})[\w+.-]*://|(?:.*[ ;])?(?:dbname|database)=", re.I)
HOST = re.compile(
    rf"(?!.*(?:REDIS|CACHE))(?:\w+_)?(?:DATABASES?|DB|PG|SQL|{SERVERS})\w*?(?:HOST|HOSTNAME|SERVER)", re.I
)
# No server runs tests, and each has Celery's variables from the stack.
UNUSED = re.compile(r"(?:^|_)TEST(?:S|ING)?(?:_|$)|^CELERY_(?:RESULT_BACKEND|BROKER_URL)$", re.I)
# The files that libraries load without being given a name: python-dotenv the first, and `flask` both.
LOADED = (".env", ".flaskenv")
LINE = re.compile(r"""(?m)^[ \t]*(?:export +)?(\w+)[ \t]*=[ \t]*["']?([^\r\n"'#]*)""")


def variables(content: bytes) -> dict[str, str]:
    """The variables of a `.env`, each with the beginning of its value."""
    return dict(LINE.findall(as_text(content)))


def sent(entries: Iterable[Entry]) -> Iterator[tuple[str, dict[str, str]]]:
    """(path, variables) for each LOADED file among a release's `entries` with Python beside or below it."""
    files = {entry.name: entry for entry in entries if entry.kind == "file"}
    for name in (name for name in files if name.rpartition("/")[2] in LOADED):
        folder = name[: name.rfind("/") + 1]
        if any(other.endswith(".py") and other.startswith(folder) for other in files):
            yield name, variables(files[name].content)


def names(values: Mapping[str, str], *, with_hosts: bool) -> list[str]:
    """The variables that have a database server's address, and `with_hosts` those that have only its host."""
    return [
        name
        for name, text in values.items()
        if (ADDRESS.match(text) or (with_hosts and text and HOST.fullmatch(name))) and not UNUSED.search(name)
    ]
