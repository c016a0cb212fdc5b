"""Every entry is whole, has its check, and is found first by each text that it says is printed."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import SEVERITIES
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import DECISIONS

from rabbitry.cli import page_text
from rabbitry.commands.diagnosis import fix
from rabbitry.contributing.render import END, PAGE, START, index
from rabbitry.doctor import pages
from rabbitry.doctor.entries import entries
from rabbitry.doctor.symptoms import PLACEHOLDER, pattern, rank
from rabbitry.stack import variable_files
from tests.support.repository import ROOT, files, for_each, text
from tests.support.ward import PLATFORMS

ENTRIES = entries()
ENVIRONMENTS = "the environment's file"
HEADINGS = ["What you see", "Why", "Confirm", "Fix", "Keep it from coming back"]
# A healthy host's logs, as they were printed.
NOISE = (Path(__file__).parent / "healthy.log").read_text(encoding="utf-8").splitlines()
# The last line of a page, which neither a browser nor `help` shows.
NOT_EXECUTED = re.compile(r"\n<!-- Not in the troubleshooting suite, because .+ -->\n\Z")
# {a coined term: the words of the guides}
COINED = {
    r"(?:taken|takes?) back": "rolled back",
    r"(?:without|has no|have no) copies": "not replicated",
    r"(?:finding|alarm|alert|worker|service|certificate|beat) (?:ends|ended|has ended)(?! with)": (
        "clears, exits, crashes or expires"
    ),
    r"ends (?:by itself|again|after each start|as often as)": "exits or crashes",
}

every_entry = for_each(ENTRIES.values(), lambda entry: entry.slug)


@every_entry
def test_an_entry_is_whole(entry: Entry) -> None:
    folder = ROOT / entry.page
    assert re.fullmatch(r"[a-z]+/[a-z][a-z0-9_]*", entry.slug)
    page = text(entry.page)
    matter, body = page.split("---\n", 2)[1:]
    assert re.findall(r"^## (.*)$", body, re.M) == HEADINGS
    assert re.findall(r"^# (.*)$", re.sub(r"```.*?```", "", body, flags=re.S), re.M) == [entry.title]
    assert len(body.splitlines()) <= 70
    seen = body.partition("## What you see")[2].partition("## Why")[0]
    assert "```" in seen
    assert any(pattern(symptom).search(seen) for symptom in (*entry.symptoms, *entry.weak))
    assert entry.severity in SEVERITIES
    assert entry.symptoms and entry.why and entry.services and entry.platforms
    assert not entry.why.endswith(".")
    assert matter
    assert (folder.parent / "break.yml").is_file() or not entry.hosts
    has_playbook, has_services = (ROOT / f"{entry.playbook}.yml").is_file(), entry.starts or entry.restarts
    if entry.fix == "by hand":
        assert (has_playbook or entry.check or not entry.hosts) and not has_services and not entry.outside
    else:
        assert has_playbook or (has_services and not entry.fixed_by)
    assert not (entry.fixed_by and (folder.parent / "fix.yml").exists())


@every_entry
def test_an_entry_says_where_tests_execute_it_or_why_not(entry: Entry) -> None:
    assert set(entry.hosts) <= set(PLATFORMS)
    assert bool(entry.shows) == bool(entry.hosts) != bool(NOT_EXECUTED.search(text(entry.page)))
    assert "troubleshooting suite" not in page_text.formatted(pages.text(entry))


VERBS = {
    name.replace("_", "-")
    for path in ("rabbitry/tasks.py", "tasks.py")
    for name in re.findall(r"^(\w+) = Command\(", text(path), re.M)
}
VARIABLES = {
    name
    for path in [*ROOT.glob("inventory/**/*.yml"), *ROOT.glob("roles/*/meta/argument_specs.yml")]
    for name in re.findall(r"^ *((?:stack|rabbitmq|redis|celery|flower|beat)_\w+):", path.read_text(), re.M)
}


@every_entry
def test_a_page_names_commands_and_variables_that_are_there(entry: Entry) -> None:
    page = text(entry.page)
    assert set(re.findall(r"\./inv ([a-z]+(?:-[a-z]+)*)", page)) <= {*VERBS, "help"}
    assert set(re.findall(r"`((?:stack|rabbitmq)_[a-z_]+)(?<!_t)`", page)) <= VARIABLES | {
        "rabbitmq_management"
    }


def body(entry: Entry) -> str:
    return text(entry.page).split("---\n", 2)[2]


@every_entry
def test_a_page_uses_the_words_of_the_guides(entry: Entry) -> None:
    # Blocks of code quote what programs print.
    prose = re.sub(r"(?ms)^```.*?^```", "", NOT_EXECUTED.sub("", body(entry)))
    said = " ".join(f"{entry.why} {entry.command} {entry.outside} {prose}".split())
    found = {term: re.search(rf"\b{term}\b", said, re.I) for term in COINED}
    assert {match[0]: COINED[term] for term, match in found.items() if match} == {}


@every_entry
def test_a_command_that_is_copied_from_a_page_is_refused_until_it_names_an_environment(entry: Entry) -> None:
    assert "./inv" not in body(entry)
    assert re.findall(r"(?<![\w/.-])rabbitry\s(?!explain\b|[a-z-]+ --env ENV\b).*", body(entry)) == []


# Programs that act on the services of the machine on which they are typed.
OF_A_HOST = r"(?:sudo|systemctl|journalctl|rabbitmqctl|redis-cli|docker) "


@for_each([slug for slug in ENTRIES if not slug.startswith(("macos/", "python/"))])
def test_a_page_says_which_commands_are_typed_on_the_host(slug: str) -> None:
    for block in re.findall(r"(?ms)^```\w*\n(.*?)^```", body(ENTRIES[slug]).partition("## Confirm")[2]):
        for part in re.split(r"(?m)^(?=# on the host$|# in .*project)", block):
            misplaced = r"\brabbitry " if part.startswith("# on the host") else rf"(?m)^{OF_A_HOST}"
            assert not re.search(misplaced, part), part


@every_entry
def test_a_page_names_the_file_in_which_a_variable_belongs(entry: Entry) -> None:
    assert re.findall(r"group_vars|into\sthe\sinventory|stack_settings", body(entry)) == []
    for paragraph in body(entry).split("\n\n"):
        # `help` chooses the file by the paragraph's first variable.
        variable = variable_files.VARIABLE.search(paragraph)
        right = "`.rabbitry/settings.yml`" if variable and variable[0] in DECISIONS.values() else ENVIRONMENTS
        assert set(pages.VARIABLE_FILE.findall(paragraph)) <= {right}, paragraph


@every_entry
def test_no_example_leaves_celerys_own_queue_without_a_worker(entry: Entry) -> None:
    assert "queues: [default]" not in body(entry)


@every_entry
def test_what_follows_from_an_entry_is_known(entry: Entry) -> None:
    assert set(entry.explains) <= ENTRIES.keys()


@every_entry
def test_a_problem_of_the_user_s_own_is_fixed_by_a_command_that_is_given(entry: Entry) -> None:
    assert entry.command or entry.fix != "by hand"


@for_each([slug for slug, entry in ENTRIES.items() if entry.fix != "by hand"])
def test_a_fix_has_a_check_and_says_what_it_does_without_markdown(slug: str) -> None:
    said = fix.explanation(ENTRIES[slug])
    assert ENTRIES[slug].check and re.fullmatch(r"This .*\.", said)
    assert not re.search(r"```|\]\(|\*\*|\| -", said)


@for_each([slug for slug, entry in ENTRIES.items() if entry.fix != "by hand"])
def test_a_fixs_own_playbook_leaves_services_to_starts_and_restarts_or_takes_hosts_in_turn(slug: str) -> None:
    book = ROOT / f"troubleshooting/{slug}/fix.yml"
    for play in yaml.safe_load(book.read_text(encoding="utf-8")) if book.exists() else ():
        controls = ["rabbitry.stack.services" in task for task in play.get("tasks", ())]
        assert not any(controls) or (play.get("serial") == 1 and not all(controls))


@every_entry
def test_a_hint_that_only_looks_at_a_stopped_stack_says_what_to_do(entry: Entry) -> None:
    looks = re.match(
        r"(sudo )?(df|ss|ps|last|grep|ausearch|\./inv (logs|nodes|status|tasks))\b", entry.command
    )
    assert "   # " in entry.command or not (looks and entry.check and entry.severity == "stops")


def test_each_check_has_an_entry_and_the_reverse() -> None:
    assert set(checks()) == {slug for slug, entry in ENTRIES.items() if entry.check}


def test_every_folder_is_an_entry() -> None:
    """A folder whose page is missing or misnamed would be skipped by `doctor`, `explain` and these tests."""
    paths = [path.parts for path in files() if path.parts[0] == "troubleshooting"]
    assert {"/".join(parts[1:3]) for parts in paths if len(parts) > 3} == ENTRIES.keys()


@pytest.mark.ci
@for_each((slug, symptom) for slug, entry in ENTRIES.items() for symptom in entry.symptoms)
def test_a_symptom_names_its_own_entry_first_alone_and_within_a_log(case: tuple[str, str]) -> None:
    slug, symptom = case
    printed = symptom.replace(PLACEHOLDER, "x1")
    middle = len(NOISE) // 2
    for said in (printed, "\n".join([*NOISE[:middle], printed, *NOISE[middle:]])):
        found = rank(said, ENTRIES)
        assert found and found[0].entry.slug == slug, [one.entry.slug for one in found[:3]]


def test_a_healthy_log_tells_of_nothing() -> None:
    assert len(NOISE) >= 200
    strong = {slug: replace(entry, weak=()) for slug, entry in ENTRIES.items()}
    assert [(one.entry.slug, one.line) for one in rank("\n".join(NOISE), strong)] == []


def test_the_index_is_current() -> None:
    assert f"{START}\n{index(ENTRIES).strip()}\n{END}" in text(PAGE)
