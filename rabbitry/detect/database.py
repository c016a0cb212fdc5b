"""Finds out whether a project needs PostgreSQL or MySQL, and by which variables it takes the address."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.requirements import normalised
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import dotenv_databases

from rabbitry.detect import stack_values
from rabbitry.detect.deployment.deployments import Deployments
from rabbitry.detect.deployment.process import Stated
from rabbitry.detect.environment import Variable
from rabbitry.detect.parsing.source_files import SourceFiles, texts
from rabbitry.detect.yaml_text import Template

# {scheme of its address: what names it in an image, a URL or the name of Django's backend}.
KINDS = {"postgresql": "postgres|postgis|pgvector|timescale|psql|pgsql", "mysql": "mysql|mariadb"}
TITLES = {"postgresql": "PostgreSQL", "mysql": "MySQL"}
# {scheme: the packages of its drivers, the usual one first}
DRIVERS = {
    "postgresql": ("psycopg", "psycopg2", "psycopg2-binary", "asyncpg", "pg8000"),
    "mysql": (
        *("mysqlclient", "pymysql", "aiomysql", "asyncmy"),
        *("mysql-connector-python", "mysql-connector", "mariadb"),
    ),
}
# {driver: its module, if that has another name}
MODULES = {"mysqlclient": "MySQLdb", "mysql-connector-python": "mysql"}
# {scheme: what the name of a driver contains, or of a package around one, such as flask-mysqldb}
IN_PACKAGE_NAMES = {"postgresql": "psycopg|asyncpg|pg8000", "mysql": "mysql|asyncmy|mariadb"}
SQLALCHEMY = {"sqlalchemy", "flask-sqlalchemy", "sqlmodel"}
PORTS = {"postgresql": 5432, "mysql": 3306}
ADDRESS = "stack_app_database_url"

ABOUT = r"(?:\w+_)?(?:DATABASE|DB|MARIADB|MYSQL|PG|POSTGRES|POSTGRESQL|RDS|SQL|SQLALCHEMY)_?"
WHOLE = re.compile(rf"(?!\w+_PG_){ABOUT}(?:\w+_)?(?:URL|URI|DSN|CONNECTION_STRING)(?:_\w+)?")
USUAL = re.compile(r"(?:SQLALCHEMY_)?(?:DATABASE|DB|POSTGRES)_UR[LI]")
PIECE = re.compile(rf"{ABOUT}(?P<part>[A-Z]+)")
# Names of variables about other servers, or about a database beside the main one.
OTHER = re.compile(r"CELERY|CLICKHOUSE|INFLUX|MONGO|NEO4J|REDIS|REPLICA|ROOT|TEST|VECTOR")
PARTS = {name: filters for name, filters in stack_values.PARTS.items() if name != "VHOST"}
PARTS |= dict.fromkeys(("USER", "USERNAME"), "urlsplit('username') | default('', true) | urldecode")
PARTS |= dict.fromkeys(("PASS", "PASSWORD", "PWD"), "urlsplit('password') | default('', true) | urldecode")
PARTS |= dict.fromkeys(("NAME", "DB", "DATABASE", "DBNAME"), "urlsplit('path') | basename")


def kind(
    deployments: Deployments,
    stated: Mapping[str, Stated],
    variables: Sequence[Variable],
    backend: Stated | None,
    packages: Stated,
) -> Stated | None:
    """The database that a project needs, "postgresql" or "mysql", with the file that shows it; else None.

    `backend` is what `in_source` found; `packages` has the names of the project's packages.
    """

    def witnesses() -> Iterator[tuple[Mapping[str, str], Stated]]:
        for variable in (one for one in variables if _part(one) or _is_whole(one, "")):
            for said in (stated.get(variable.name), Stated(variable.default, variable.file)):
                if said and (_part(variable) == "ENGINE" or "://" in said.text):
                    yield KINDS, Stated(said.text.partition("://")[0], said.file)
        yield from [(KINDS, backend)] if backend else []
        if own := [variable for variable in variables if _part(variable) or _is_whole(variable, "")]:
            yield from ((KINDS, process.image) for process in deployments.processes if process.image)
            if not any("sqlite" in variable.default for variable in own):
                yield IN_PACKAGE_NAMES, packages

    found = (
        Stated(scheme, said.file)
        for patterns, said in witnesses()
        for scheme, pattern in patterns.items()
        if re.search(pattern, said.text)
    )
    return next(found, None)


def in_source(files: SourceFiles, names: Iterable[PurePosixPath]) -> Stated | None:
    """The first database backend or URL in the Python files `names`; None if none, or if one is SQLite."""
    with_backends = [name for name in names if re.search(rb"DATABASES|create_\w*engine", files.text(name))]
    found = [Stated(text, name) for name in with_backends for text in texts(files.tree(name))]
    backends = [
        text for text in found if re.search(r"\.db\.backends\.|^(postgres|mysql|sqlite)[\w+]*://", text.text)
    ]
    return None if any("sqlite" in backend.text for backend in backends) else next(iter(backends), None)


def driver(scheme: str, packages: Set[str], listing: str) -> str:
    """The driver to name in SQLAlchemy's URL for the database `scheme`, or "" if the default will do.
    `listing` is the text of the requirements or lock file that lists the `packages`.

    Its default for PostgreSQL is psycopg2 before 2.1, and psycopg since.
    """
    if packages.isdisjoint(SQLALCHEMY):
        return ""
    if scheme == "mysql":
        return "pymysql" if "pymysql" in packages and "mysqlclient" not in packages else ""
    is_old = re.search(r'(?im)(^|")sqlalchemy(\[.*\])?("\nversion = "| *[=~]= *)(1\.|2\.0)', listing)
    has_old_driver = not packages.isdisjoint(("psycopg2", "psycopg2-binary"))
    if is_old:
        return "psycopg" if "psycopg" in packages and not has_old_driver else ""
    return "psycopg2" if has_old_driver and "psycopg" not in packages else ""


def drivers(scheme: str, values: Iterable[str], provided: Mapping[str, Sequence[str]]) -> Sequence[str]:
    """The packages of which one is needed for the database `scheme`, whose URL is among the `values`.

    `provided` has the installed packages by their modules; each with the module of a driver will do too.
    """
    named = re.findall(
        r"(?:postgresql|mysql|mariadb)\+(\w+)", " ".join(one for one in values if ADDRESS in one)
    )
    own = [name for name in DRIVERS[scheme] if re.sub(r"-(binary|python)?", "", name) in named]
    known = own or DRIVERS[scheme]
    return [*known, *(normalised(one) for name in known for one in provided.get(MODULES.get(name, name), ()))]


def value(variable: Variable, scheme: str, example: str, driver: str = "") -> str | None:
    """The inventory's value for an environment variable about the database: a template for the URL or a part
    of it, or the engine's name. None for other variables. `example` is the project's own value.
    """
    sample = example if re.match(KINDS[scheme], example) else variable.default
    if _is_whole(variable, example):
        return address(scheme, sample, driver)
    part = _part(variable)
    if part == "ENGINE":
        named = (
            text for text in (example, variable.default, *variable.choices) if re.search(KINDS[scheme], text)
        )
        engine = next((one for one in named if re.fullmatch(r"[a-z0-9_.+]+", one)), "")
        # SQLAlchemy's name for it.
        engine = engine or (f"{scheme}+{driver}".rstrip("+") if variable.default == "sqlite" else "")
        return engine or (f"django.db.backends.{scheme}" if variable.target == "ENGINE" else None)
    default = f" | default({PORTS[scheme]}, true)" if part == "PORT" else ""
    return Template(f"{{{{ {ADDRESS} | {PARTS[part]}{default} }}}}") if part else None


def chooses_sqlite(variable: Variable) -> bool:
    """Whether a variable names the kind of database, and that is SQLite unless it is set."""
    return _part(variable) == "ENGINE" and "sqlite" in variable.default


def address(scheme: str, sample: str, driver: str) -> Template:
    """A template for the database's URL, with the scheme of the project's own `sample` or its `driver`."""
    # SQLAlchemy takes its driver from the scheme, and Django that for maps.
    own = re.match(r"(postgis|(?:postgresql|mysql|mariadb)\+\w+)://", sample)
    named = own[1] if own else driver and f"{scheme}+{driver}"
    changed = f" | regex_replace('^[^:]+', '{named}')" if named else ""
    return Template(f"{{{{ {ADDRESS}{changed} }}}}")


def of_dotenv(local: Mapping[str, Stated], given: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield (name, scheme) for each variable of the developer's `.env`, `local`, that names a database and
    has none of the `given` values. The scheme is "" unless it is the application's main database.
    """
    texts = {name: stated.text for name, stated in local.items()}
    main = {texts.get(name) for name, text in given.items() if ADDRESS in text}
    names = dotenv_databases.names(texts, with_hosts=not main)
    has_url = bool(dotenv_databases.names(texts, with_hosts=False))
    for name in sorted(names, key=lambda name: not USUAL.fullmatch(name)):
        scheme = next((one for one in KINDS if re.match(rf"({KINDS[one]})[\w+]*://", texts[name])), "")
        if name in given:
            continue
        if scheme and (not main or texts[name] in main):
            main.add(texts[name])
            yield name, scheme
        elif dotenv_databases.ADDRESS.match(texts[name]):
            yield name, ""
        elif not has_url:
            # The other parts of that address.
            family = re.sub(r"(?i)(HOST(NAME)?|SERVER)$", "", name)
            yield from ((part, "") for part in texts if part.startswith(family) and part not in given)


def _is_whole(variable: Variable, example: str) -> bool:
    """Whether an environment variable holds the whole database URL, by its name or `example` value."""
    name, sample = variable.name.upper(), example or variable.default
    if sample.startswith("mongo") or (OTHER.search(name) and not (variable.is_needed and "TEST" in name)):
        return False
    if USUAL.fullmatch(name) or (WHOLE.fullmatch(name) and (variable.is_needed or "://" in sample)):
        return True
    return bool(re.match(r"(postgres|mysql)[\w+]*://", example))


def _part(variable: Variable) -> str:
    """Which part of the database URL an environment variable holds, such as "HOST"; "" for none."""
    if variable.targets[:1] == ("DATABASES",) and "TEST" not in variable.targets:
        part = variable.target
    else:
        found = PIECE.fullmatch(variable.name.upper())
        part = found["part"] if found and not OTHER.search(variable.name.upper()) else ""
    part = "ENGINE" if part in ("DRIVER", "DIALECT") and variable.default.startswith("sqlite") else part
    return part if part in PARTS or part == "ENGINE" else ""
