"""The manual stays short and of today, and every page that a hint names can be read."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from rabbitry.cli import help_text
from rabbitry.errors import StackError
from tests.support.repository import ROOT, files, text

MOST_WORDS_OF_MANUAL = 57_150
MOST_WORDS_OF_README = 1_000
# Pages that the source of a released version names.
RELEASED = """
    alerts application backup broker-objects celery-patches commands containers daily-work database
    how-it-works install maintenance managed-servers ports problems programs redis-as-broker releases services
    stored-data supported-releases task-outcomes tls upgrading variables verbs watching
"""
# Files that name pages of other projects' manuals.
FOREIGN = {"plugins/plugin_utils/source/patterns.py", "plugins/plugin_utils/supported.py"}
ALL = [path for path in files() if path.parts[0] == "docs" and path.suffix == ".md"]
PAGES = [path for path in ALL if not help_text.MOVED.match(text(path))]
GUIDES = [path for path in PAGES if len(path.parts) == 2 and path.stem not in ("figures", "stored-data")]


@pytest.mark.parametrize("name", RELEASED.split())
def test_a_page_of_a_released_hint_leads_to_a_page(name: str) -> None:
    assert (ROOT / "docs" / f"{name}.md").is_file()
    assert help_text.page(f"{name}.md").startswith("# ")


def test_help_finds_a_page_of_the_reference_by_its_name_and_prefers_a_guide() -> None:
    assert help_text.page("verdict.md") == text("docs/reference/verdict.md").rstrip()
    assert help_text.page("hosts.md") == text("docs/hosts.md").rstrip()


def test_help_offers_no_page_that_has_moved() -> None:
    with pytest.raises(StackError) as refused:
        help_text.page("watchng.md")
    assert "watching.md" not in str(refused.value)


def test_the_source_names_only_pages_that_have_not_moved() -> None:
    sources = [
        path for path in files() if path.parts[0] not in ("docs", "tests") and str(path) not in FOREIGN
    ]
    named = {(str(path), page) for path in sources for page in re.findall(r"docs/[\w/-]+\.md", text(path))}
    assert len(named) > 100
    assert sorted((path, page) for path, page in named if Path(page) not in PAGES) == []


def test_an_index_lists_every_page() -> None:
    indexes = {
        ".": text("README.md").partition("## Pages")[2] + text("CONTRIBUTING.md"),
        "docs/reference": text("docs/reference/README.md"),
    }
    listed = {
        (ROOT / folder / link).resolve()
        for folder, index in indexes.items()
        for link in re.findall(r"\]\(([^)#]+)\)", index)
    }
    assert [str(page) for page in PAGES if (ROOT / page).resolve() not in listed] == []


def test_the_first_screen_of_readme_says_what_rabbitry_is() -> None:
    first_screen = " ".join(text("README.md").splitlines()[:40])
    parts = "Ansible Invoke RabbitMQ Redis workers beat Flower Linux macOS PATH permission users vhosts sudo"
    assert [part for part in parts.split() if part not in first_screen] == []


def test_readme_is_short() -> None:
    assert len(text("README.md").split()) < MOST_WORDS_OF_README, "details belong in docs/"


def test_the_commands_page_lists_each_check_of_smoke() -> None:
    source = "".join(text(path) for path in files() if path.match("tests/smoke/test_*.py"))
    titles = re.findall(r'(?ms)^def test_.*?"""([^\n"]+)', source)
    assert 20 <= len(titles) < 30, "README and the help say: some twenty"
    assert [title for title in titles if title not in text("docs/reference/commands.md")] == []


def test_the_manual_is_short() -> None:
    for_users = [Path("README.md"), *(page for page in ALL if page.parts[1] != "contributing")]
    words = sum(len(text(page).split()) for page in for_users)
    assert words < MOST_WORDS_OF_MANUAL, "cut topics, not words; internals belong in docs/contributing/"


def test_guides_write_the_installed_command() -> None:
    assert [str(guide) for guide in GUIDES if re.search(r"\./inv [a-z]", text(guide))] == []


def test_only_the_page_on_upgrading_tells_of_earlier_versions() -> None:
    history = re.compile(r"(?i)\b(?:rabbitry|release|version) [01]\.\d|earlier versions?\b")
    assert [str(page) for page in PAGES if history.search(text(page))] == ["docs/upgrading.md"]


def test_the_commands_page_has_shared_options_and_whole_sentences() -> None:
    page = text("docs/reference/commands.md")
    assert re.search(r"(?m)^\| `--without` \| .*`deploy`", page)
    assert re.findall(r"(?m)^\| `--.*[,;:] \|$", page) == []
