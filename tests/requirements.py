"""Says in one line what to type when pytest lacks what the tests need."""

from __future__ import annotations

import re
import shutil
import sys
import tomllib
from importlib import metadata
from pathlib import Path


def check(root: Path) -> None:
    """End the process unless git and each package that pyproject.toml declares are installed."""
    project = tomllib.loads((root / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    for requirement in (*project["dependencies"], *project["optional-dependencies"]["dev"]):
        try:
            metadata.distribution(re.match(r"[\w.-]+", requirement)[0])
        except metadata.PackageNotFoundError:
            sys.exit(
                f"error: the test tools are not installed in {sys.prefix}: type `./inv test`, "
                "`uv run pytest` or `pip install -e '.[dev]'`"
            )
    if not shutil.which("git"):
        sys.exit("error: git is not installed, and the tests make repositories: sudo apt-get install git")
