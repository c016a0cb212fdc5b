"""Finds the cause of a failure in a program's output, and a hint for the usual causes."""

from __future__ import annotations

import difflib
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ..messages.tracebacks import MESSAGE_LINES, fatal_exceptions, with_first_cause
from ..packages import libraries
from ..services.environment_file import variables_in

ERROR = re.compile(
    r"(?:[A-Za-z_]\w*\.)*[A-Z]\w*(?:Error|Exception|Configured)(?::|$)|(?:fatal )?error: ", re.I
)
# How many lines of an exception's message are shown, and how many lines in all.
MESSAGE_SHOWN, SHOWN = 6, 20

# {module: the well-known package that brings it}.
DISTRIBUTIONS = {
    "bs4": "beautifulsoup4", "corsheaders": "django-cors-headers", "cv2": "opencv-python-headless",
    "dateutil": "python-dateutil", "debug_toolbar": "django-debug-toolbar", "decouple": "python-decouple",
    "dotenv": "python-dotenv", "environ": "django-environ", "jwt": "pyjwt", "magic": "python-magic",
    "MySQLdb": "mysqlclient", "OpenSSL": "pyopenssl", "PIL": "pillow", "psycopg2": "psycopg2-binary",
    "psycopg": "psycopg[binary]", "rest_framework": "djangorestframework", "sklearn": "scikit-learn",
    "pkg_resources": "setuptools<81", "storages": "django-storages", "yaml": "pyyaml",
    "django_filters": "django-filter", "django_celery_beat": "django-celery-beat",
    "django_celery_results": "django-celery-results", "eventlet": "eventlet", "gevent": "gevent",
}  # fmt: skip
TO_REQUIREMENTS = "to the application's requirements.txt, or to the file celery_app_requirements_file"
# In a traceback: the files that only pass a module's name on, and those that load a project's own by it.
IMPORTS_BY_NAME = re.compile(r"importlib|/(?:celery|kombu)/utils/imports\.py|/werkzeug/utils\.py")
LOADS_OWN = re.compile(r"/(?:celery/loaders/\w+|django/conf/__init__|flask/config)\.py")
ZONES = Path("/usr/share/zoneinfo/tzdata.zi")
# Messages about a missing environment variable.
UNSET = re.compile(
    r"Set the (\w+) environment variable"
    r"|\b(\w+) not found\. Declare it as envvar"
    r"|environment variable:? [\"'`]?(\w+)[\"'`]? (?:is |was )?(?:not set|not defined|missing|required)"
    r"|environment variable:? [\"'`]?(\w+)[\"'`]? must be set"
    r"|missing (?:required )?environment variable:? [\"'`]?(\w+)",
    re.IGNORECASE,
)
FORBIDDEN = re.compile(
    r"(?:Permission denied|Read-only file system)(?:: '(?P<path>[^']+)')?"
    r"|unable to open database file|attempt to write a readonly database"
)
# Messages about a server that does not answer, and the server.
SILENT = (
    (r"connection to server at \"(?P<host>[^\"]+)\".*?, port (?P<port>\d+) failed", "PostgreSQL"),
    (r"connection to server on socket \"(?P<socket>[^\"]+)\" failed", "PostgreSQL"),
    (r"could not translate host name \"(?P<host>[^\"]+)\"()", "PostgreSQL"),
    (r"Error -?\d+ connecting to (?P<host>\S+):(?P<port>\d+)", "Redis"),
    (r"Can't connect to (?:\w+ )?server on '(?P<host>[^':]+)(?::(?P<port>\d+))?", "MySQL"),
    (r"Can't connect to local (?:\w+ )?server through socket '(?P<socket>[^']+)'", "MySQL"),
)
PORTS = {"PostgreSQL": "5432", "Redis": "6379", "MySQL": "3306"}


@dataclass(frozen=True)
class Failure:
    """The error message of a program, a hint ("" when unknown), and its output up to that message.

    The hint may be to add the package of a missing `module`, or to set environment `variables`.
    """

    cause: str = ""
    hint: str = ""
    lines: Sequence[str] = ()
    module: str = ""
    variables: Sequence[str] = ()


def explain(lines: Sequence[str], release: Path, environment_file: str = "") -> Failure:
    """Find the cause of a program's failure, and a hint, in the lines that it printed while it ran in
    `release`. Secrets must be masked before.
    """
    lines = [line.rstrip() for line in lines if line.strip()]
    exceptions = fatal_exceptions(lines)
    # After an AttributeError in the application, Celery's find_app tries `shop:app` as a module's name.
    if len(exceptions) > 1 and re.search(r"No module named '[\w.]+:", lines[exceptions[-1].line]):
        exceptions.pop()
    if exceptions:
        start = exceptions[-1].line
        # The exception that caused another one may give the better hint.
        each = (diagnose(exception.text, release, environment_file) for exception in reversed(exceptions))
        found = next((failure for failure in each if failure.hint), Failure())
    else:
        # Without a traceback, as from a compiler or a shell, any of the last lines may give the hint.
        start = next(
            (number for number, line in reversed(list(enumerate(lines))) if ERROR.match(line)), len(lines) - 1
        )
        found = diagnose("\n".join(lines[-MESSAGE_LINES:]), release, environment_file)
    end = start + (MESSAGE_SHOWN if exceptions else 1)
    return replace(found, cause=_sentence(lines[start:]), lines=with_first_cause(lines[:end], SHOWN))


def _sentence(lines: Sequence[str]) -> str:
    """The first line of a message; if it ends in a colon, with the next line that is not a heading."""
    first = lines[0].strip() if lines else ""
    more = [line.strip() for line in lines[1:] if not re.fullmatch(r"\s*[A-Z]+:", line)]
    return f"{first} {more[0]}" if first.endswith(":") and more else first


def diagnose(output: str, release: Path, environment_file: str = "") -> Failure:
    """Find the setting or command that corrects the error in a program's output, and what it lacks."""
    if missing := re.search(r"No module named '([\w.]+)'", output):
        return _missing_module(missing[1], output, release)
    if package := re.search(r"No package metadata was found for ([\w.-]+)", output):
        return Failure(
            hint=f"if `{package[1]}` is the project itself, write `celery_app_install: wheel`, which needs a "
            f"`[build-system]` in pyproject.toml; otherwise add it {TO_REQUIREMENTS}"
        )
    if model := re.search(
        r"Model class ([\w.]+?)\.models\.[\w.]+ doesn't declare an explicit app_label", output
    ):
        return Failure(hint=f"add `{model[1]}` to INSTALLED_APPS in Django's settings")
    if hint := _time_zone(output, ZONES):
        return Failure(hint=hint)
    if names := _unset_variables(output):
        return Failure(hint=variables_hint(names), variables=names)
    return Failure(
        hint=libraries.hint_for(output)
        or _folder_hint(output, release, environment_file)
        or _missing_folder_hint(output, release)
        or _server_hint(output)
    )


def _missing_module(module: str, output: str, release: Path) -> Failure:
    # Python names the first part that is missing.
    above, _, name = module.rpartition(".")
    if above:
        return Failure(
            hint=(
                f"`{above}` is there, but has no `{name}`: pin a version of its package that has it, or add "
                f"the package that provides `{module}`"
            ),
            module=module,
        )
    # A package is named only where it is known: anybody can publish one under a module's name.
    if name in DISTRIBUTIONS:
        return Failure(hint=f"add `{DISTRIBUTIONS[name]}` {TO_REQUIREMENTS}", module=module)
    frames = [file for file in re.findall(r'File "([^"]+)"', output) if not IMPORTS_BY_NAME.search(file)]
    if frames and LOADS_OWN.search(frames[-1]):
        return Failure(
            hint=f"the application names `{name}` as a module of its own settings or tasks: "
            f"put {name}.py into its source, or correct that name"
        )
    # A file that imports a package of its own name is not what is missing.
    patterns = [f"{folders}{name}{end}" for folders in ("*/", "*/*/") for end in (".py", "/__init__.py")]
    if path := next(
        (path for one in patterns for path in release.glob(one) if str(path) not in frames), None
    ):
        folder = (path.parent.parent if path.stem == "__init__" else path.parent).relative_to(release)
        return Failure(
            hint=(
                f"the project has `{name}` in {folder}/: import it by its full name, or write "
                f"`celery_app_environment: {{PYTHONPATH: {folder}}}`"
            )
        )
    return Failure(
        hint=(
            f"if `{name}` is the project's own, put it into the source; otherwise add the package that "
            f"provides it {TO_REQUIREMENTS}"
        ),
        module=module,
    )


def _time_zone(output: str, links: Path) -> str:
    """The hint when a program's `output` reports a time zone that the host lacks; else "". `links` is the
    file tzdata.zi, which lists all zones, also those of the package tzdata-legacy.
    """
    missing = re.search(r"(?:Incorrect timezone setting:|No time zone found with key) ([\w/+-]+)", output)
    if not missing:
        return ""
    if not links.is_file():
        return "celery_app_packages: [tzdata]"
    rows = [
        line.split() for line in links.read_text(encoding="utf-8").splitlines() if line[:2] in ("Z ", "L ")
    ]
    zones = {row[2 if row[0] == "L" else 1]: row[1] for row in rows}
    if missing[1] in zones:
        return f"celery_app_packages: [tzdata-legacy]   # or use its current name, {zones[missing[1]]}"
    similar = difflib.get_close_matches(missing[1], zones, 1)
    return f"write a zone that exists, such as `{zones[similar[0]] if similar else 'UTC'}`"


def _unset_variables(output: str) -> list[str]:
    unset = UNSET.search(output)
    names = [next(filter(None, unset.groups()))] if unset else []
    # `os.environ["NAME"]` raises a KeyError in the module `os`.
    if re.search(r"(?:<frozen os>|/os\.py)\", line \d+, in __getitem__", output):
        names += re.findall(r"^KeyError: '(\w+)'", output, re.MULTILINE)
    if "validation error" in output:
        # pydantic prints the name of a settings field, and the error below it.
        names += [name.upper() for name in re.findall(r"^([\w.]+)\n +Field required", output, re.MULTILINE)]
    return names


def variables_hint(names: Sequence[str]) -> str:
    """The setting that gives the application these environment variables."""
    values = ", ".join(f'{name}: "…"' for name in names)
    return f"celery_app_environment: {{{values}}}"


def _folder_hint(output: str, release: Path, environment_file: str) -> str:
    denied = FORBIDDEN.search(output)
    if not denied:
        return ""
    path = Path(release, denied["path"] or "")
    # No folder below the application's home can be written, nor can any release in it.
    home = release.parent.parent if release.parent.name == "releases" else release
    if home in (path, *path.parents):
        data = variables_in(environment_file).get("RABBITRY_DATA")
        own = f"write to {data}, which is $RABBITRY_DATA, or " if data else ""
        inside = path.relative_to(release if release in (path, *path.parents) else home).parts
        folder = next((part for part in inside if part not in ("current", "..")), "FOLDER")
        return (
            f"a release is read-only: {own}write `celery_app_writable: [{folder}]`; a command that builds "
            "files of the release belongs in celery_app_build_commands"
        )
    if path.exists():
        return f"ls -ld {path}"
    creates = re.search(r"\bmk(?:dir|dirs)\(|\bmakedirs\(", output)
    return f"celery_app_directories: [{path if creates else path.parent}]"


def _missing_folder_hint(output: str, release: Path) -> str:
    """The hint for a file whose folder the release lacks, as it lacks a `logs/` that git ignores; else ""."""
    missing = re.search(r"No such file or directory: '([^']+)'", output)
    parent = Path(release, missing[1]).parent if missing else release
    if release not in parent.parents or parent.exists():
        return ""
    folder = parent.relative_to(release)
    return (
        f"the release has no folder `{folder}`: if the application writes there, "
        f"write `celery_app_writable: [{folder}]`; otherwise put the folder into the source"
    )


def _server_hint(output: str) -> str:
    for pattern, server in SILENT:
        if match := re.search(pattern, output):
            server_address = match.groupdict()
            if server_address.get("socket"):
                return f"ls -l {server_address['socket']}   # {server} does not listen there"
            port = server_address.get("port") or PORTS[server]
            return (
                f"nc -zv {server_address['host']} {port}   # {server} must accept connections from this host"
            )
    if match := re.search(r'permission denied to create extension "([\w-]+)"', output):
        return (
            f"sudo -u postgres psql DATABASE -c 'create extension \"{match[1]}\"'   # on the database server"
        )
    if match := re.search(r"(role|database) \"(\w+)\" does not exist", output):
        return f"sudo -u postgres create{'user --pwprompt' if match[1] == 'role' else 'db'} {match[2]}"
    return ""
