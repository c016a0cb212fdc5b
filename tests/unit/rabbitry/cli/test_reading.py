"""`help` prints a page as a browser shows it, and searches the manual for any other word."""

from __future__ import annotations

import re

import pytest

from rabbitry.cli import help_text, page_text, reading, search
from rabbitry.errors import StackError

COMMANDS = ("up", "status", "logs", "dead-letters")


@pytest.fixture
def shown(capsys):
    def show(*words):
        assert reading.print_page(["help", *words], COMMANDS)
        return "".join(capsys.readouterr())

    return show


def test_a_page_is_wrapped_but_never_in_a_command(monkeypatch):
    monkeypatch.setattr(page_text, "WIDEST", 24)
    page = (
        "# Title\n\n<!-- for render -->\n\n**Type** this: `rabbitry up --env prod`, see [there](a.md).\n\n"
        "1. one step that is too long\n2. two\n\n```console\n$ a command that is longer than a line\n```\n\n"
        "| a | b |\n| - | - |\n| `x` | 1 |\n\n| key | means |\n| - | - |\n| y | more than fits beside it |\n"
    )
    assert page_text.formatted(page).split("\n\n") == [
        "Title\n=====",
        "Type this:\n`rabbitry up --env prod`,\nsee there (a.md).",
        "1. one step that is too\n   long\n2. two",
        "$ a command that is longer than a line",
        "a    b\n`x`  1",
        "key:\ny\n    means: more than\n      fits beside it",
    ]


def test_no_page_loses_a_word_or_keeps_its_markup(shown):
    for name, path in help_text.manual().items():
        printed = shown(name)
        source = re.sub(r"(?s)<!--.*?-->|!\[.*?\)|\]\(.*?\)|(?<=```)\w+", " ", path.read_text())
        # The head of an empty column is not shown.
        source = re.sub(r"(?m)^\|.*\n\| ---.*", "", source)
        assert set(re.findall(r"[A-Za-z]+", source)) <= set(re.findall(r"[A-Za-z]+", printed)), name
        assert not re.search(r"(?m)\.md\)|^```|^\| ---|^<!--|\x1b", printed.replace("md`)", "")), name


@pytest.mark.parametrize(
    ("words", "page"),
    [
        (["concurrency"], "application.md"),
        (["time", "LIMIT"], "application/time_limit"),
        (["stack_watch_ping"], "alerts.md"),
        (["-bash: rabbitmqctl: command not found"], "host/command_not_found"),
        (["tutorial"], "tutorial.md"),
    ],
)
def test_a_search_names_the_page_among_the_first_and_each_page_opens(shown, words, page):
    pages = re.findall(r"(?m)^  \./inv help (\S+)$", shown(*words))
    assert page in pages[:3] and len(pages) == len(set(pages))
    assert all(re.match(r".+\n=+\n", shown(name)) for name in pages)


@pytest.mark.parametrize(
    ("query", "page"),
    [
        ("concurrency", "application.md"),
        ("how do I purge the queues", "problems.md"),
        ("bastion", "reference/hosts.md"),
    ],
)
def test_the_guide_comes_first_for_any_form_of_its_words(query, page):
    assert search.find(query)[0].page == page


def test_a_word_finds_the_name_that_has_it_in_two_parts(monkeypatch):
    monkeypatch.setattr(search, "_pages", lambda: [("a.md", "# A\n## B\nSet `redis_max_memory`.")])
    assert [hit.place for hit in search.find("maxmemory")] == ["A: B"] and not search.find("redismemory")


def test_the_contributors_pages_are_not_searched():
    assert "molecule" in help_text.page("contributing/tests.md").read_text(encoding="utf-8")
    assert [hit.page for hit in search.find("molecule") if "contributing" in hit.page] == []


@pytest.mark.parametrize(("word", "command"), [("log", "logs"), ("start", "up"), ("concurrency", "")])
def test_a_search_for_nearly_a_command_names_it(shown, word, command):
    assert "".join(re.findall(r"note: .*`\./inv help (\S+)`", shown(word))) == command


@pytest.mark.parametrize("words", [["up"], ["dead_letters"], ["up", "--verbose"], ["statsu"], []])
def test_a_command_is_left_to_its_own_help(words, capsys):
    assert not reading.print_page(["help", *words], COMMANDS) and not capsys.readouterr().out


@pytest.mark.parametrize("word", ["zebra", "concurrency zebra", "(", "", "no_zebra", "redis/zebra"])
def test_what_no_page_has_is_an_error(word):
    with pytest.raises(StackError):
        reading.print_page(["help", word], COMMANDS)
