"""What is given away fits together: versions, change log, the map of folders."""

from __future__ import annotations

import re
import tomllib

from rabbitry.contributing.repository import TOP, git
from tests.support.released.version import RELEASES
from tests.support.repository import ROOT, files, load, needs_history, text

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


def test_nothing_is_committed_at_the_top_that_tests_and_linters_pass_over() -> None:
    needs_history(RELEASES[-1])
    assert set(git(ROOT, "ls-tree", "--name-only", "HEAD").splitlines()) == set(TOP)


def test_the_first_screen_of_readme_has_the_commands_to_run_and_to_test() -> None:
    first_screen = "\n".join(text("README.md").splitlines()[:50])
    typed = set(re.findall(r"^\$ (\S+ \w+)", first_screen, re.M))
    assert {"./inv up", "./inv smoke", "./inv test"} <= typed


def test_what_readme_links_to_is_there() -> None:
    for page in ("README.md", "CONTRIBUTING.md"):
        links = re.findall(r"\]\((?!https?:|#)([^)#]+)", text(page))
        assert [link for link in links if not (ROOT / link).exists()] == []
