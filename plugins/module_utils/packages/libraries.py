"""Finds the system packages that an application lacks, and their names on each family of systems."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from . import versions

# {family of systems: its package manager}
MANAGERS = {"Debian": "apt", "RedHat": "dnf", "Darwin": "brew"}
# {Debian's package: (those of dnf, those of brew)}; "" is none, as for what comes with Apple's own tools.
NAMES = {
    "build-essential": ("gcc gcc-c++ make", ""),
    "cargo": ("cargo", "rust"),
    "default-libmysqlclient-dev": ("mariadb-connector-c-devel", "mysql-client"),
    # Fedora's ffmpeg-free and RPM Fusion's ffmpeg exclude each other, and both have this file.
    "ffmpeg": ("/usr/bin/ffmpeg", "ffmpeg"),
    "g++": ("gcc-c++", ""),
    "gcc": ("gcc", ""),
    "gdal-bin": ("gdal", "gdal"),
    "imagemagick": ("ImageMagick", "imagemagick"),
    "libcairo2": ("cairo", "cairo"),
    "libcurl4-openssl-dev": ("libcurl-devel", "curl"),
    "libffi-dev": ("libffi-devel", "libffi"),
    "libgdal-dev": ("gdal-devel", "gdal"),
    "libgl1": ("mesa-libGL", ""),
    "libharfbuzz-subset0": ("harfbuzz", "harfbuzz"),
    "libjpeg-dev": ("libjpeg-turbo-devel", "jpeg-turbo"),
    "libkrb5-dev": ("krb5-devel", "krb5"),
    "libldap-dev": ("openldap-devel", "openldap"),
    "libmagic1": ("file-libs", "libmagic"),
    "libmemcached-dev": ("libmemcached-awesome-devel", "libmemcached"),
    "libpango-1.0-0": ("pango", "pango"),
    "libpangoft2-1.0-0": ("pango", "pango"),
    "libpq-dev": ("libpq-devel", "libpq"),
    "libpq5": ("libpq", "libpq"),
    "libsasl2-dev": ("cyrus-sasl-devel", ""),
    "libssl-dev": ("openssl-devel", "openssl@3"),
    "libxml2-dev": ("libxml2-devel", ""),
    "libxmlsec1-dev": ("xmlsec1-devel xmlsec1-openssl-devel libtool-ltdl-devel", "libxmlsec1"),
    "libxslt1-dev": ("libxslt-devel", ""),
    "libzbar0": ("zbar", "zbar"),
    "pkg-config": ("pkgconf-pkg-config", "pkgconf"),
    "poppler-utils": ("poppler-utils", "poppler"),
    "python3-dev": ("python3-devel", ""),
    "tesseract-ocr": ("tesseract", "tesseract"),
    "unixodbc": ("unixODBC", "unixodbc"),
    "zlib1g-dev": ("zlib-devel", ""),
}
# {(family, its release): {Debian's package: the name there}}. No application can use RHEL 9's own Python.
IN_RELEASE = {("RedHat", "9"): {"python3-dev": "python3.12-devel"}}
COMPILER = ("build-essential", "python3-dev")
# {Python package: Debian packages that it needs}. `name[extra]` matches only packages with that extra.
SYSTEM: Mapping[str, Sequence[str]] = {
    "cairocffi": ("libcairo2",),
    "cairosvg": ("libcairo2",),
    "mysqlclient": ("default-libmysqlclient-dev", "pkg-config", *COMPILER),
    "pdf2image": ("poppler-utils",),
    "psycopg": ("libpq5",),
    "psycopg[c]": ("libpq5", "libpq-dev", *COMPILER),
    "psycopg-c": ("libpq5", "libpq-dev", *COMPILER),
    "psycopg2": ("libpq5", "libpq-dev", *COMPILER),
    "pylibmc": ("libmemcached-dev", "zlib1g-dev", *COMPILER),
    "pyodbc": ("unixodbc",),
    "pytesseract": ("tesseract-ocr",),
    "python-ldap": ("libldap-dev", "libsasl2-dev", *COMPILER),
    "python-magic": ("libmagic1",),
    "pyzbar": ("libzbar0",),
    "uwsgi": COMPILER,
    "weasyprint": ("libpango-1.0-0", "libpangoft2-1.0-0", "libharfbuzz-subset0"),
}
# (pattern of an error message, Debian's packages); the first match counts.
KNOWN = (
    (r"\bpg_config\b|libpq-fe\.h", "libpq-dev gcc python3-dev"),
    (
        r"\b(?:mysql|mariadb)_config\b|Can not find valid pkg-config name|mysql\.h",
        "default-libmysqlclient-dev pkg-config gcc python3-dev",
    ),
    (r"\blibpq\.so|libpq library not found", "libpq5"),
    (r"\blibGL\.so", "libgl1"),
    (r"failed to find libmagic", "libmagic1"),
    (r"[Cc]ould not find the GDAL library", "gdal-bin"),
    (r"Unable to find zbar shared library", "libzbar0"),
    (r"cannot load library 'libgobject-2|cannot load library 'libpango", "libpangoft2-1.0-0"),
    (r"libxml2 and libxslt development packages", "libxml2-dev libxslt1-dev"),
    (r"`xmlsec|xmlsec[1/]", "libxmlsec1-dev pkg-config gcc python3-dev"),
    (r"openssl/\w+\.h", "libssl-dev gcc python3-dev"),
    (r"krb5-config|gssapi\.h", "libkrb5-dev gcc python3-dev"),
    (r"gdal-config|\bgdal\.h", "libgdal-dev g++ python3-dev"),
    (r"curl-config|curl/curl\.h", "libcurl4-openssl-dev libssl-dev gcc python3-dev"),
    (r"jpeglib\.h|not be found for jpeg", "libjpeg-dev zlib1g-dev gcc python3-dev"),
    (r"[Cc]an't find Rust|cargo\b.*not (?:found|installed)", "cargo gcc"),
    (r"Git executable not found", "git"),
    (r"\bffi\.h\b", "libffi-dev gcc python3-dev"),
    (r"\b(?:lber|ldap)\.h\b", "libldap-dev libsasl2-dev gcc python3-dev"),
    (
        r"\bPython\.h\b|(?:gcc|cc|clang)\S*'?:? (?:failed: )?No such file or directory"
        r"|No such file or directory: '\S*(?:gcc|cc|g\+\+)'|need a C compiler"
        r"|command '\S*(?:gcc|cc|clang)' failed|[Uu]nable to find a compiler",
        "gcc python3-dev",
    ),
)
SHARED = re.compile(r"\b(?P<name>lib[\w+.-]+?)\.so\.(?P<version>\d+)\S*: cannot open shared object file")


def system_packages(names: Iterable[str], family: str = "Debian", release: str = "") -> list[str]:
    """Return what an application's system packages are called on a `family` of systems, as in `os_family`.

    Debian's names of common libraries are translated, and other names stay. A name that begins with `apt:`,
    `dnf:` or `brew:` is for that package manager alone, and is not translated. `release` is the
    system's major version.
    """
    manager, found = MANAGERS.get(family, "apt"), []
    for name in names:
        only, _, own = name.partition(":")
        if only in MANAGERS.values():
            found += [own] if only == manager else []
        else:
            others = dict(zip(("dnf", "brew"), NAMES.get(name.removesuffix("t64"), ()), strict=False))
            found += IN_RELEASE.get((family, str(release)), {}).get(name, others.get(manager, name)).split()
    return list(dict.fromkeys(found))


def hint_for(said: str) -> str:
    """An inventory line that installs the system packages whose absence caused the error message `said`; ""
    when the message is not recognised.
    """
    names = packages_for(said)
    return f"celery_app_packages: [{', '.join(names)}]   # add this to the existing list" if names else ""


def packages_for(said: str, root: Path = Path("/")) -> list[str]:
    """The system packages whose absence caused the error message `said`; [] when it is not recognised.

    They have Debian's names on each system, since a project's settings hold for all its environments.
    """
    manager = versions.manager(root)
    family = next((family for family in MANAGERS if MANAGERS[family] == manager), "")
    for pattern, names in KNOWN if family else ():
        if re.search(pattern, said):
            wanted = dict.fromkeys([*names.split(), *_headers(said)])
            return [_name_on_host(name, root) for name in wanted if system_packages([name], family)]
    library = SHARED.search(said)
    # Only on Debian do the names of packages follow from those of libraries.
    if library is None or manager != "apt":
        return []
    return [_name_on_host(debian_name(library["name"], library["version"]), root)]


def _headers(said: str) -> list[str]:
    """The headers for the package that could not be built; a build names only what it lacks first."""
    unbuilt = re.search(r"Failed to build `([\w.-]+?)(?:-binary)?==", said)
    needed = SYSTEM.get(unbuilt[1], ()) if unbuilt else ()
    return [name for name in needed if name.endswith("-dev") or name == "pkg-config"]


def debian_name(library: str, version: str) -> str:
    """The name of Debian's package for a shared library, such as `libpq5` for `libpq` in version 5; others
    are libgl1 and libglib2.0-0.
    """
    name = re.sub(r"-(?=\d)", "", library.lower().replace("_", "-"))
    return f"{name}{'-' if name[-1].isdigit() else ''}{version}"


def _name_on_host(name: str, root: Path) -> str:
    """The name under which this host's package lists offer a package: `name`, or `name` with the suffix `t64`
    that some libraries have had since 2024.
    """
    return f"{name}t64" if versions.candidates(root, [f"{name}t64"]) else name
