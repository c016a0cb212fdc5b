"""Each link between pages leads to a file, and to a heading if it names one."""

from __future__ import annotations

import re
from pathlib import Path

from tests.support.repository import ROOT, files, for_each, text

PAGES = [path for path in files() if path.suffix == ".md" and path.parts[0] != "tests"]
LINK = re.compile(r"\]\((?!https?:|mailto:)([^)#\s]*)#?([^)\s]*)\)")


def prose(page: Path) -> str:
    return re.sub(r"(?ms)^```.*?^```", "", text(page))


def anchors(page: Path) -> set[str]:
    """The names that GitHub gives to the page's headings."""
    headings = re.findall(r"(?m)^#+ (.*)", prose(page))
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


@for_each(PAGES)
def test_its_links_lead_to_files_and_headings(page: Path) -> None:
    broken = []
    for name, anchor in LINK.findall(prose(page)):
        target = ROOT / (page.parent / name if name else page)
        if not target.exists() or (anchor and anchor not in anchors(target)):
            broken.append(f"{name}#{anchor}")
    assert broken == []
