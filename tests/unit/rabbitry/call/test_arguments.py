"""A task's arguments are read as a user types them, and a wrong name gets the nearest one."""

import shlex

import pytest

from rabbitry import tasks
from rabbitry.call import arguments, names
from rabbitry.call.arguments import Parameter, Task
from rabbitry.cli.command import Collection, with_option_names
from rabbitry.errors import StackError

ANY = Task("shop.echo", (Parameter("args", "VAR_POSITIONAL"), Parameter("kwargs", "VAR_KEYWORD")))
SMS = Task(
    "shop.sms",
    (
        Parameter("tries", "POSITIONAL_ONLY"),
        Parameter("phone", annotation="str", is_text=True),
        Parameter("text", "KEYWORD_ONLY", default="''", is_text=True),
    ),
)


@pytest.mark.parametrize(
    ("word", "value"),
    [
        ("2", 2),
        ("-1.5", -1.5),
        ("true", True),
        ("None", None),
        ("", ""),
        ("two words", "two words"),
        ("007", "007"),
        ("1_000", "1_000"),
        ("NaN", "NaN"),
        ("12e3456", "12e3456"),
        ("2030-01-02", "2030-01-02"),
        ('"2"', "2"),
        ('"a=b"', "a=b"),
        ("https://example.org/?a=b", "https://example.org/?a=b"),
        ('{"a": [1, null]}', {"a": [1, None]}),
        ("{'a': (1, True)}", {"a": [1, True]}),
        ("[urgent] call me", "[urgent] call me"),
        ("(call me)", "(call me)"),
        ("'tis", "'tis"),
    ],
)
def test_a_word_is_json_or_else_a_text(word, value):
    assert repr(arguments.of(ANY, [word], input).args) == repr([value])


def test_keywords_and_standard_input():
    found = arguments.of(ANY, ["a=1", "2", "größe=x=y", "key=-"], lambda: "\ufeffs3cret\r\n")
    assert (found.args, found.kwargs) == ([2], {"a": 1, "größe": "x=y", "key": "s3cret"})


def test_a_parameter_for_a_text_gets_a_text():
    found = arguments.of(SMS, ["3", "4930123", "text={hi}"], input)
    assert (found.args, found.kwargs) == ([3, "4930123"], {"text": "{hi}"})
    assert SMS.signature == "(tries, /, phone: str, *, text='')"


def test_all_faults_are_named_without_their_values():
    with pytest.raises(StackError) as raised:
        arguments.of(ANY, ['{"key": "s3cret"', "[1, 2", "a=-", "a=-"], lambda: "")
    said = [fault.message.partition(":")[0] for fault in raised.value.faults]
    assert said == [
        "argument 1 begins as JSON, but is none",
        "argument 2 begins as JSON, but is none",
        "the argument `a` is given twice",
        "the argument `a` is the second `-`, and standard input has one value",
    ]
    assert "s3cret" not in repr(raised.value.faults)


def test_the_command_line_keeps_each_argument_whole():
    words = ["shop.echo", "-3", "-.5", "", "it's two", "- a list", "-", '{"a": "b=c"}', "status"]
    line = ["call", *words[:2], "--countdown", "5", "--json", *words[2:]]
    verb, task, *options = with_option_names(line, Collection.from_module(tasks))
    assert (verb, options) == ("call", ["--countdown", "5", "--json"])
    assert shlex.split(task.removeprefix("--task=")) == words


@pytest.mark.parametrize(
    ("typed", "near"),
    [
        ("add", "shop.tasks.add"),
        ("shop.add", "shop.tasks.add"),
        ("shop.tasks.ad", "shop.tasks.add"),
        ("shop.task.sendmail", "shop.tasks.send_mail"),
        ("frobnicate", ""),
        ("shop.tasks.send_sms", ""),
    ],
)
def test_the_nearest_name(typed, near):
    assert names.nearest(typed, ["shop.tasks.add", "shop.tasks.send_mail", "blog.index"]) == near
