"""Shortened lists."""

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import (
    shortened,
    some,
    some_names,
)


def test_a_short_list_is_whole() -> None:
    assert (some([]), some("abcde", has_all="./inv tasks")) == ("", "a, b, c, d, e")


def test_the_rest_is_counted_and_its_command_named() -> None:
    assert shortened("abcd", 2, "./inv tasks") == ["a", "b", "and 2 more: ./inv tasks"]
    assert some_names(range(1500), 2) == some_names("01", 2, total=1500) == "`0`, `1` and 1,498 more"
