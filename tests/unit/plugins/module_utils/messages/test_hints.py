"""A hint's remark is printed on a line of its own; a `#` in a quotation begins none."""

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages import hints


@pytest.mark.parametrize(
    ("kept", "shown"),
    [
        ("./inv tasks   # or `./inv up`", "./inv tasks\n  # >>> or `./inv up`"),
        ("grep 'a   # b' x   # it's there", "grep 'a   # b' x\n  # >>> it's there"),
        ("""echo 'it'"'"'s   # b'   # c""", """echo 'it'"'"'s   # b'\n  # >>> c"""),
        ('echo "a \\"   # b"   # "c"', 'echo "a \\"   # b"\n  # >>> "c"'),
        ("give it the server's value   # it's needed", "give it the server's value\n  # >>> it's needed"),
        ("git pull   # or:\n./inv up   # {anyway}", "git pull\n  # >>> or:\n./inv up\n  # >>> {anyway}"),
        ("stack_policies:   # too\n  - {a: b}", "stack_policies:\n  # >>> too\n  - {a: b}"),
    ],
)
def test_a_remark_goes_below_its_command_and_back(kept, shown):
    assert hints.printed(kept, 2) == hints.printed(shown, 2) == shown
    assert hints.as_kept(shown) == kept
    assert hints.without_remarks(kept).split("\n") == [one for one in shown.split("\n") if "# >>>" not in one]


@pytest.mark.parametrize(
    "hint",
    ["", "curl http://h/#/queues", "end its line with ` # no secret`", "echo \\ # a", "sh -c 'a\n# b\n'"],
)
def test_a_hint_without_a_remark_stays(hint):
    assert hints.printed(hint) == hint
