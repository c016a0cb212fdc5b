"""The manual stays short and of today, and every page that a hint names can be read."""

from __future__ import annotations

import re
from pathlib import Path

from rabbitry.cli import help_text
from tests.support.repository import ROOT, files, for_each, text

MOST_WORDS_OF_README = 1_000
# Files that name pages of other projects' manuals.
FOREIGN = {"plugins/plugin_utils/source/patterns.py", "plugins/plugin_utils/supported.py"}
PAGES = [path for path in files() if path.parts[0] == "docs" and path.suffix == ".md"]
GUIDES = [path for path in PAGES if len(path.parts) == 2 and path.stem not in ("figures", "stored-data")]


def test_each_page_begins_with_a_title() -> None:
    assert [str(page) for page in PAGES if not re.match(r"(<!--.*-->\s*)?# ", text(page))] == []


def test_help_finds_a_page_of_the_reference_by_its_name_and_prefers_a_guide() -> None:
    assert help_text.page("verdict.md") == ROOT / "docs/reference/verdict.md"
    assert help_text.page("hosts.md") == ROOT / "docs/hosts.md"


def test_the_source_names_only_pages_that_exist() -> None:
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
    source = "".join(text(path) for path in files() if path.match("rabbitry/smoke/checks/test_*.py"))
    titles = re.findall(r'(?ms)^def test_.*?"""([^\n"]+)', source)
    assert 20 <= len(titles) < 30, "README and the help say: some twenty"
    assert [title for title in titles if title not in text("docs/reference/commands.md")] == []


def test_guides_write_the_installed_command() -> None:
    assert [str(guide) for guide in GUIDES if re.search(r"\./inv [a-z]", text(guide))] == []


@for_each(GUIDES)
def test_a_guide_links_a_command_where_its_text_first_names_it(guide: Path) -> None:
    commands = re.findall(r"(?m)^## ([a-z-]+)$", text("docs/reference/commands.md"))
    prose = re.sub(r"(?ms)^```.*?^```|^#.*?$|\[[^][]*\]\((?!reference/commands.md#)[^)]*\)", "", text(guide))
    first: dict[str, str] = {}
    for code, link in re.findall(r"`(?:rabbitry )?([^`]*)`(\]?)", prose):
        first.setdefault(code.partition(" ")[0], link)
    assert [name for name in commands if first.get(name) == ""] == [], "link to reference/commands.md"


def test_only_the_changelog_tells_of_earlier_versions() -> None:
    history = re.compile(r"(?i)\b(?:rabbitry|release|version) [01]\.\d|earlier versions?\b")
    assert [str(page) for page in PAGES if history.search(text(page))] == []


def test_the_commands_page_has_shared_options_and_whole_sentences() -> None:
    page = text("docs/reference/commands.md")
    assert re.search(r"(?m)^- `--without`: .*`deploy`", page)
    assert re.findall(r"(?m)^- `--.*[,;:]$", page) == []
