"""Reads the option `--source`: a folder or package, or an address that only `up` fetches."""

from __future__ import annotations

import os
import re
import sys
import tempfile
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import without_logins

from rabbitry import report
from rabbitry.controller import programs
from rabbitry.detect.project import Project, read_project
from rabbitry.dev.observing import as_it_works
from rabbitry.errors import Fault, StackError
from rabbitry.new.site_folder import SiteFolder

ARCHIVES = (".whl", ".tar.gz", ".zip")
PACKAGE = re.compile(r"[\w.-]+(\[[\w,.-]*\])?\s*[=<>~!]=?[^/]+")
FETCHED = re.compile(r"git\+\w+://.+|existing:/.+")
# Seconds to fetch a package.
FETCHING = 120
NEWEST_PYTHON = "3.14"


class Source(NamedTuple):
    """What `--source` names: `place` is the path, URL or requirement for the inventory, `project` what its
    files say if they could be read, `site` the settings folder that a package needs.
    """

    place: str
    project: Project | None = None
    site: SiteFolder | None = None


def read(source: str) -> Source:
    """Turn the value of `--source` into a Source, reading its files if it is a folder or package. Raises
    StackError for a path that does not exist, or a URL that is not git's.
    """
    path = Path(os.path.abspath(Path(source).expanduser()))  # noqa: PTH100 - keeps links, which may be changed later
    if path.is_dir():
        project = as_it_works(path, read_project(path), with_python=False)
        return Source(str(project.source), project)
    if path.is_file() and source.endswith(ARCHIVES):
        return Source(str(path), packaged(str(path)).project)
    if PACKAGE.fullmatch(source):
        return packaged(source)
    if FETCHED.fullmatch(source):
        return Source(source)
    shown = without_logins(source)
    if "://" in source or re.match(r"[\w.-]+@[\w.-]+:", source):
        address = re.sub(r"^([\w.-]+@[^/:]+):", r"ssh://\1/", shown)
        raise StackError(
            f"`--source {shown}` is not a folder, and only git URLs are supported",
            f"./inv new app shop --source git+{address}",
        )
    raise StackError(f"`--source {shown}`: there is no folder `{path}`", f"ls {path.parent}")


def packaged(package: str) -> Source:
    """Read the files of a package, from a wheel or the package index; warns when it cannot be installed."""
    with tempfile.TemporaryDirectory(prefix="rabbitry-") as folder:
        words = ["uv", "pip", "install", "--quiet", "--no-deps", "--only-binary=:all:", "--system"]
        words += [f"--python={sys.executable}", f"--target={folder}", package]
        index = os.environ.get("UV_DEFAULT_INDEX") or os.environ.get("PIP_INDEX_URL")
        variables = {"UV_SYSTEM_CERTS": "1", **({"UV_DEFAULT_INDEX": index} if index else {})}
        environment = {**programs.tools(), **variables}
        answer = programs.run(words, environment=environment, timeout=FETCHING)
        if answer.code and "Python" in answer.errors:
            # Its files are only read here, and the hosts may have a newer Python.
            words.insert(3, f"--python-version={NEWEST_PYTHON}")
            answer = programs.run(words, environment=environment, timeout=FETCHING)
        if answer.code:
            reason = without_logins(" ".join(answer.errors.split())) or f"status {answer.code}"
            report.warnings([Fault(f"`{package}` was not read, because it cannot be fetched here: {reason}")])
            return Source(package)
        site = SiteFolder.of(Path(folder), package)
        if site and "." in (defaults := site.settings.defaults):
            # The package loads its defaults by name. An import in this copy has their variables read too.
            with Path(folder, defaults.partition(".")[0], "__init__.py").open(
                "a", encoding="utf-8"
            ) as stream:
                stream.write(f"\nimport {defaults}\n")
        # The package declares its own dependencies, and its files exist only in this temporary folder.
        project = replace(read_project(Path(folder)), source=Path(package), requirements=None, path=None)
        return Source(package, project, site)
