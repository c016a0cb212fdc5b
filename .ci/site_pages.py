"""Copies the manual's pages into a folder for Zensical, and writes its settings with the navigation.

Zensical would otherwise read the whole checkout: it follows links, and publishes what git ignores.
"""

from __future__ import annotations

import json
import posixpath
import re
import shutil
import sys
from pathlib import Path

HOME = "README.md"
LINK = re.compile(r"(?<=\]\()(?!https?:|mailto:)[^)#\s]+")
FENCED = re.compile(r"(?ms)(^```.*?^```)")
Menu = list["str | dict[str, str] | dict[str, Menu]"]


def read(page: str) -> str:
    return Path(page).read_text(encoding="utf-8")


def target(page: str, link: str) -> str:
    """The path in the checkout to which a link of `page` leads."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def linked(page: str, text: str) -> list[str]:
    """The paths to which the links in `text`, a part of `page`, lead."""
    return [target(page, link) for link in LINK.findall(FENCED.sub("", text))]


class Navigation:
    """The menu, made from the pages that list other pages. A page stands where it is named first."""

    def __init__(self) -> None:
        self.pages: list[str] = []

    def entries(self, paths: list[str]) -> Menu:
        new = [path for path in dict.fromkeys(paths) if path.endswith(".md") and path not in self.pages]
        self.pages += new
        titles = [re.findall(r"(?m)^# (.*)", read(path))[0].replace("`", "") for path in new]
        return [{title: path} for title, path in zip(titles, new, strict=True)]

    def index(self, page: str, below: str) -> Menu:
        """`page`, and a group for each of its sections that links to pages in the folder `below`."""
        menu = self.entries([page])
        for heading, text in re.findall(r"(?ms)^## (.*?)$(.*?)(?=^## |\Z)", read(page)):
            if group := self.entries([path for path in linked(page, text) if path.startswith(below)]):
                menu.append({heading: group})
        return menu

    def whole(self) -> Menu:
        def found(pattern: str) -> list[str]:
            return sorted(map(str, Path().glob(pattern)))

        guides = self.entries([HOME])
        for heading, row in re.findall(r"(?m)^\| (.*?) \|(.*)", read(HOME).partition("## Pages")[2]):
            if group := self.entries(
                [path for path in linked(HOME, row) if Path(path).parent.name == "docs"]
            ):
                guides.append({heading: group})
        project = ["CHANGELOG.md", "CONTRIBUTING.md", *linked("CONTRIBUTING.md", read("CONTRIBUTING.md"))]
        return [
            {"Guides": guides},
            {"Reference": self.index("docs/reference/README.md", "docs/")},
            {"Roles": self.entries(["playbooks/README.md", *found("roles/*/README.md")])},
            {"Troubleshooting": self.index("troubleshooting/README.md", "troubleshooting/")},
            {"Examples": self.entries(["examples/README.md", *found("examples/*/README.md")])},
            {"Project": self.entries(project)},
        ]


def published(path: str) -> str:
    """A file's name on the site. With `.txt`, a browser shows a source file and does not download it."""
    return path if path.endswith((".md", ".svg")) else f"{path}.txt"


def for_site(prose: str) -> str:
    """Adapt links, and the bars in a table's code: only GitHub needs their backslash, and hides it."""
    prose = re.sub(r"`[^`]*`", lambda code: code[0].replace(r"\|", "|"), prose)
    return LINK.sub(lambda link: published(link[0]), prose)


def copy(path: str, folder: Path) -> None:
    """Copy a file into `folder`, and with a page all that it links to."""
    destination = folder / published(path)
    if destination.exists():
        return
    destination.parent.mkdir(parents=True, exist_ok=True)
    if not path.endswith(".md"):
        shutil.copyfile(path, destination)
        return
    parts = FENCED.split(read(path))
    parts[::2] = map(for_site, parts[::2])
    destination.write_text("".join(parts), encoding="utf-8")
    for other in linked(path, read(path)):
        if not Path(other).is_file():
            sys.exit(f"error: {path} links to `{other}`, which is not a file")
        copy(other, folder)


def main(work: Path) -> None:
    navigation = Navigation()
    menu = navigation.whole()
    for page in navigation.pages:
        copy(page, work / "pages")
    shutil.copytree(".config/site", work / "theme", dirs_exist_ok=True)
    (work / "mkdocs.yml").write_text(f"{read('.config/site.yml')}nav: {json.dumps(menu)}\n", encoding="utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
