"""A release may accept more than the one before and nothing less."""

from __future__ import annotations

from typing import Any

import pytest

from tests.released import comparison

TEXT = {"type": "str"}
CHOICE = {"type": "str", "choices": ["a", "b"]}
NUMBER = {"type": "int", "minimum": 0, "maximum": 9}
FLAG = {"type": "bool", "default": False, "flags": ["--json", "-j"], "word": False}
KEYS = {"type": "dict", "options": {"name": TEXT}}


def faults(was: dict[str, Any], now: dict[str, Any]) -> list[str]:
    return list(comparison.options("`./inv up`", {"it": was}, {"it": now}))


@pytest.mark.parametrize(
    ("was", "now"),
    [
        (CHOICE, {**CHOICE, "choices": ["c", "b", "a"]}),
        (CHOICE, TEXT),
        (NUMBER, {**NUMBER, "minimum": -1, "maximum": 10}),
        (NUMBER, {"type": "float"}),
        (KEYS, {"type": "dict", "options": {"name": TEXT, "more": TEXT}}),
        (KEYS, {"type": "dict"}),
        (FLAG, {**FLAG, "flags": ["--json", "-j", "-J"], "word": True}),
        ({"type": "str", "required": True}, TEXT),
        ({"type": "list", "elements": TEXT}, {"type": "list", "elements": {"type": "raw"}}),
        ({"type": "str", "default": "a"}, TEXT),
    ],
)
def test_wider_is_fine(was: dict[str, Any], now: dict[str, Any]) -> None:
    assert faults(was, now) == []


@pytest.mark.parametrize(
    ("was", "now", "said"),
    [
        (CHOICE, {**CHOICE, "choices": ["a", "c"]}, "no longer takes `b`"),
        (TEXT, CHOICE, "no longer takes anything but `a`, `b`"),
        (NUMBER, {**NUMBER, "minimum": 1}, "no longer takes less than 1"),
        (NUMBER, {**NUMBER, "maximum": 8}, "no longer takes more than 8"),
        ({"type": "int"}, NUMBER, "no longer takes less than 0"),
        ({**TEXT, "empty": True}, TEXT, "no longer takes an empty value"),
        ({"type": "dict"}, KEYS, "no longer takes other keys than `name`"),
        (TEXT, {"type": "int"}, "takes the type int and took str"),
        (TEXT, {**TEXT, "required": True}, "must be given"),
        (FLAG, {**FLAG, "default": True}, "is `True` by default and was `False`"),
        (FLAG, {**FLAG, "flags": ["--json"]}, "`-j` for `it` of `./inv up` is gone"),
        ({**TEXT, "word": True}, TEXT, "no longer given by a bare word"),
        (KEYS, {"type": "dict", "options": {}}, "`name` of `it` of `./inv up` is gone"),
        (
            {"type": "list", "elements": CHOICE},
            {"type": "list", "elements": {**CHOICE, "choices": ["a"]}},
            "an entry in `it` of `./inv up` no longer takes `b`",
        ),
    ],
)
def test_narrower_is_named(was: dict[str, Any], now: dict[str, Any], said: str) -> None:
    (sentence,) = faults(was, now)
    assert said in sentence and ": " in sentence


def test_a_new_option_can_be_left_out() -> None:
    assert list(comparison.options("it", {}, {"new": TEXT})) == []
    (sentence,) = comparison.options("it", {}, {"new": {**TEXT, "required": True}})
    assert sentence.startswith("`new` of it is new and must be given")


def test_a_newer_release_of_a_package_is_no_fault() -> None:
    was, now = ({"redis_version": {"type": "str", "default": default}} for default in ("7.0", "8.0"))
    assert list(comparison.options("it", was, now)) == []


@pytest.mark.parametrize(
    ("now", "said"),
    [
        ([{"name": "host"}, {"name": "port", "default": 1}, {"name": "more", "default": 2}], ""),
        ([{"name": "port", "default": 1}, {"name": "host"}], "`host` of it is gone or has another place"),
        ([{"name": "host"}, {"name": "port"}], "`port` of it must be given"),
        ([{"name": "host"}, {"name": "port", "default": 2}], "`port` of it is `2` by default"),
        ([{"name": "host"}, {"name": "port", "default": 1}, {"name": "more"}], "`more` of it is new"),
    ],
)
def test_a_function_can_be_called_as_before(now: list[dict[str, Any]], said: str) -> None:
    found = list(comparison.parameters("it", [{"name": "host"}, {"name": "port", "default": 1}], now))
    assert said in found[0] if said else found == []


@pytest.mark.parametrize("part", ["metrics", "alerts", "web_hook"])
def test_a_name_that_other_programs_read_stays(part: str) -> None:
    empty = {name: {} for name in (*comparison.NAMES, *comparison.OPTIONS, *comparison.FUNCTIONS)}
    (sentence,) = comparison.faults({**empty, part: ["old", "kept"]}, {**empty, part: ["kept", "new"]})
    assert "`old` is gone" in sentence
