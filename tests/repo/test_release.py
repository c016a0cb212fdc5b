"""What is given away fits together: versions, change log, the map of folders."""

from __future__ import annotations

import re
import tomllib

from tests.support.repository import ROOT, files, load, text

# Housekeeping of tools: nobody looks for them by reading.
UNMENTIONED = {
    ".gitattributes",
    ".gitignore",
    ".github",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "LICENSE",
    "README.md",
    "meta",
}


def test_versions_agree() -> None:
    version = load("galaxy.yml")["version"]
    assert tomllib.loads(text("pyproject.toml"))["project"]["version"] == version
    headings = re.findall(r"^## \[?(\d+\.\d+\.\d+)\]?", text("CHANGELOG.md"), re.M)
    assert headings[:1] == [version]


def test_contributing_names_everything_at_the_top() -> None:
    top = {path.parts[0] for path in files()} - UNMENTIONED
    assert sorted(name for name in top if name not in text("docs/contributing/structure.md")) == []


def test_the_first_screen_of_readme_has_the_commands_to_run_and_to_test() -> None:
    first_screen = "\n".join(text("README.md").splitlines()[:50])
    typed = set(re.findall(r"^\$ (\S+ \w+)", first_screen, re.M))
    assert {"./inv up", "./inv smoke", "./inv test"} <= typed


def test_what_readme_links_to_is_there() -> None:
    for page in ("README.md", "CONTRIBUTING.md"):
        links = re.findall(r"\]\((?!https?:|#)([^)#]+)", text(page))
        assert [link for link in links if not (ROOT / link).exists()] == []
