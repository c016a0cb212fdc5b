"""Says in one line what to type when pytest lacks the packages that the tests import."""

from __future__ import annotations

import re
import sys
import tomllib
from importlib import metadata
from pathlib import Path


def check(root: Path) -> None:
    """End the process unless each package that pyproject.toml declares is installed."""
    project = tomllib.loads((root / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    for requirement in (*project["dependencies"], *project["optional-dependencies"]["dev"]):
        try:
            metadata.distribution(re.match(r"[\w.-]+", requirement)[0])
        except metadata.PackageNotFoundError:
            sys.exit(
                f"error: the test tools are not installed in {sys.prefix}: type `./inv test`, "
                "`uv run pytest` or `pip install -e '.[dev]'`"
            )
