"""Which packages a project asks for, which file says so, and what they need of the system."""

from __future__ import annotations

from pathlib import Path, PurePosixPath

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import project

from rabbitry.detect import packages
from rabbitry.detect.parsing.source_files import TOP
from tests.unit.shared.projects.layouts import laid

LOCK = """
[[package]]
name = "shop"
source = { editable = "." }
dependencies = [{ name = "psycopg", extra = ["c"] }]
[package.optional-dependencies]
mysql = [{ name = "mysqlclient" }]
[[package]]
name = "psycopg"
[package.optional-dependencies]
c = [{ name = "psycopg-c" }]
[[package]]
name = "mysqlclient"
"""
PYLOCK = 'lock-version = "1.0"\n[[packages]]\nname = "pyzbar"\nversion = "0.1.9"\n'
WITH = '[project]\nname = "shop"\ndependencies = ["psycopg[c]"]\n'


@pytest.mark.parametrize(
    ("names", "found"),
    [
        (
            ["requirements/production.txt", "requirements/base.txt", "requirements/dev.txt"],
            "requirements/production.txt",
        ),
        (["requirements-prod.txt", "requirements-dev.txt"], "requirements-prod.txt"),
        (["requirements/base.txt", "docs/requirements.txt"], "requirements/base.txt"),
        (["requirements.txt", "requirements/production.txt"], None),
        (["uv.lock", "requirements/production.txt"], None),
        (["requirements/dev.txt", "requirements/test.txt"], None),
    ],
)
def test_a_file_is_named_where_none_is_found_by_itself(
    tmp_path: Path, names: list[str], found: str | None
) -> None:
    files = laid(tmp_path, dict.fromkeys(names, "celery\n"))
    assert packages.file_to_configure(files, TOP) == (PurePosixPath(found) if found else None)


COMPILED = ["build-essential", "libpq-dev", "libpq5", "python3-dev"]


@pytest.mark.parametrize(
    ("given", "needed"),
    [
        ({"requirements.txt": "psycopg[c]==3.2  # fast\n"}, COMPILED),
        ({"requirements.txt": "Psycopg2>=2.9\n"}, COMPILED),
        ({"requirements.txt": "psycopg2-binary\n"}, []),
        ({"requirements.txt": "psycopg[binary,pool]\n"}, []),
        ({"requirements.txt": "psycopg\n"}, ["libpq5"]),
        ({"requirements.txt": "-r more/base.txt\n", "more/base.txt": "python_magic\n"}, ["libmagic1"]),
        ({"requirements.txt": "-r requirements.txt\n-r none.txt\n"}, []),
        ({"pyproject.toml": WITH}, COMPILED),
        # mysqlclient is in the lock, and only for an extra that nobody asks for.
        ({"pyproject.toml": WITH, "uv.lock": LOCK}, COMPILED),
        ({"poetry.lock": '[[package]]\nname = "mysqlclient"\ngroups = ["dev"]\n'}, []),
        ({"pyproject.toml": "not = [toml"}, []),
        ({"pyproject.toml": f"dependency-groups = 3\n{WITH}"}, COMPILED),
        ({"pylock.toml": PYLOCK}, ["libzbar0"]),
        ({"pylock.toml": "packages = 3"}, []),
    ],
)
def test_what_well_known_packages_need_is_named(
    tmp_path: Path, given: dict[str, str], needed: list[str]
) -> None:
    assert packages.system(packages.required_names(laid(tmp_path, given), TOP)) == needed


def test_of_two_lists_the_one_that_up_installs_is_read(tmp_path: Path) -> None:
    given = {"requirements.txt": "celery\npython-magic\n", "pylock.toml": PYLOCK}
    files = laid(tmp_path, given)
    assert str(packages.lock(files, TOP)) == project.read(given, None).lock == "requirements.txt"
    assert packages.system(packages.required_names(files, TOP)) == ["libmagic1"]


def test_a_file_of_powershells_is_read_too(tmp_path: Path) -> None:
    (tmp_path / "requirements.txt").write_text("python-magic\r\n", encoding="utf-16")
    assert packages.required_names(laid(tmp_path, {}), TOP) == {"python-magic"}
