"""What pages tell users to type is there: every verb and every option."""

from __future__ import annotations

import re

from invoke.collection import Collection

import tasks
from rabbitry.cli.command import own_and_passed_on, with_option_names
from rabbitry.doctor.entries import entries
from tests.support.repository import ROOT, files, for_each, text

PAGES = [path for path in files() if path.suffix == ".md" and path.parts[0] != "tests"]
PAGES += [path for path in files() if path.parts[:2] == ("examples", "team") and path.suffix != ".md"]
# The installed command has the name of the project, so only pages about it are searched for it.
INSTALLED = [path for path in PAGES if str(path).startswith(("examples/team/", "docs/", "troubleshooting/"))]
CALL = re.compile(r"\./inv (?=[a-z])([^`\n|&\"#;]*)")
INSTALLED_CALL = re.compile(r"(?<![\w/])rabbitry (?=[a-z])([^`\n|&\"#;]*)")
COLLECTION = Collection.from_module(tasks)
VERBS = {context.name: context for context in COLLECTION.to_contexts()}


def calls(page: str) -> list[str]:
    return CALL.findall(text(page)) + (INSTALLED_CALL.findall(text(page)) if page in INSTALLED else [])


@for_each(PAGES)
def test_its_commands_have_their_verbs_and_options(page: str) -> None:
    unknown = []
    for call in calls(page):
        typed = re.split(r" -- |   ", call)[0].replace("[", "").replace("]", "").split()
        if typed[0] == "help":
            name = typed[-1]
            if name not in ("help", "SLUG", *VERBS, *entries()) and not (ROOT / "docs" / name).is_file():
                unknown.append(call)
            continue
        words = with_option_names(own_and_passed_on(typed)[0], COLLECTION)
        options = [re.split("[=.,:]", word)[0] for word in words if word.startswith("-")]
        known = VERBS.get(words[0].strip(".,:)"))
        unknown += [call] if not known or set(options) - {"--help", *known.flag_names()} else []
    assert unknown == []


def test_there_are_commands() -> None:
    assert len([call for page in PAGES for call in calls(page)]) > 200
