"""Finds out whether a project needs PostgreSQL or MySQL, and which variables name its main database."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.dotenv_databases import UNUSED

from rabbitry.detect import stack_values
from rabbitry.detect.deployment.process import Stated
from rabbitry.detect.yaml_text import Template

# {scheme of its address: what names it in a URL, an image, a driver or Django's backend}.
KINDS = {
    "postgresql": "postgres|postgis|pgvector|timescale|psql|pgsql|psycopg|asyncpg|pg8000",
    "mysql": "mysql|mariadb|asyncmy",
}
TITLES = {"postgresql": "PostgreSQL", "mysql": "MySQL"}
DRIVER = re.compile(r"(psycopg|asyncpg|pg8000|asyncmy|mariadb|(py|aio|flask-)?mysql)[\w-]*")
SQLALCHEMY = {"sqlalchemy", "flask-sqlalchemy", "sqlmodel"}
PORTS = {"postgresql": 5432, "mysql": 3306}
ADDRESS = "stack_app_database_url"

# The name of a variable about a database. The prefix tells one database from another.
NAME = re.compile(
    r"(?!.*(?:CELERY|CLICKHOUSE|INFLUX|MONGO|NEO4J|REDIS|VECTOR))(?P<prefix>(?:\w+?_)??)"
    r"(?:SQLALCHEMY_)?(?:DATABASE|DB|MARIADB|MYSQL|PG|POSTGRES|POSTGRESQL|RDS|SQL|SQLALCHEMY)_?(?P<part>[A-Z]+)"
)
WHOLE, ENGINE = ("URL", "URI", "DSN"), ("ENGINE", "DRIVER", "DIALECT")
PARTS = {name: filters for name, filters in stack_values.PARTS.items() if name != "VHOST"}
PARTS |= dict.fromkeys(("USER", "USERNAME"), "urlsplit('username') | default('', true) | urldecode")
PARTS |= dict.fromkeys(("PASS", "PASSWORD", "PWD"), "urlsplit('password') | default('', true) | urldecode")
PARTS |= dict.fromkeys(("NAME", "DB", "DATABASE", "DBNAME"), "urlsplit('path') | basename")


def part_of(name: str) -> str:
    """What a variable holds of a database by its name, such as "URL" or "HOST"; "" for nothing."""
    found = None if UNUSED.search(name) else NAME.fullmatch(name)
    return found["part"] if found and found["part"] in (*WHOLE, *ENGINE, *PARTS) else ""


def kind(witnesses: Iterable[Stated]) -> Stated | None:
    """The first database, "postgresql" or "mysql", that the `witnesses` name, with its file; else None."""
    found = (
        Stated(one, said.file) for said in witnesses for one in KINDS if re.search(KINDS[one], said.text)
    )
    return next(found, None)


def place(url: str) -> str:
    """What tells the server and the database of an address from others: no scheme, login or usual port."""
    rest = re.sub(r"^[^/]*//(.*@)?|\?.*", "", url).replace("127.0.0.1", "localhost")
    return re.sub(r":(5432|3306|6379|5672)\b|/+0?$", "", rest)


def addresses(samples: Mapping[str, str], scheme: str) -> dict[str, Template]:
    """{variable that holds the main database's URL or a part of it: its value}.

    `samples` has each variable's value on the developer's machine. The main database is the one whose names
    have no prefix, or else the only one; of several others none is taken for it.
    """
    urls = {name: text for name, text in samples.items() if re.match(rf"({KINDS[scheme]})[\w+]*://", text)}
    prefixes = {name: name for name in urls if not UNUSED.search(name)}
    for name, text in samples.items():
        found = NAME.fullmatch(name) if part_of(name) not in ("", *ENGINE) else None
        is_foreign = any(re.search(KINDS[other], name.lower()) for other in KINDS.keys() - {scheme})
        if found and not is_foreign and (name in urls or "://" not in text or text.startswith("sqlite")):
            prefixes[name] = found["prefix"]
    main = [name for name, prefix in prefixes.items() if not prefix]
    if not main and 1 in (len({*prefixes.values()}), len({place(urls.get(one, one)) for one in prefixes})):
        main = [*prefixes]
    places = {place(urls[name]) for name in main if name in urls}
    main += [name for name in prefixes if name in urls and place(urls[name]) in places]
    return {name: _value(name, urls.get(name, ""), scheme) for name in main}


def _value(name: str, url: str, scheme: str) -> Template:
    """A template for a variable of the main database, in the form of its own `url` if it has one."""
    if not url and (part := part_of(name)) in PARTS:
        default = f" | default({PORTS[scheme]}, true)" if part == "PORT" else ""
        return Template(f"{{{{ {ADDRESS} | {PARTS[part]}{default} }}}}")
    # SQLAlchemy takes its driver from the scheme, and Django that for maps.
    own = re.match(r"(postgis|\w+\+\w+)://", url)
    changed = f" | regex_replace('^[^:]+', '{own[1]}')" if own else ""
    return Template(f"{{{{ {ADDRESS}{changed} }}}}")
