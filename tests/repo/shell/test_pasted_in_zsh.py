"""No comment runs or fails when a line of a screen or a page is pasted into zsh, which knows no comments."""

from __future__ import annotations

import ast
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.hints import without_remarks

from rabbitry import report
from rabbitry.errors import Fault
from tests.repo.shell import texts
from tests.support.repository import files, nodes, python_files, text

pytestmark = pytest.mark.programs("zsh")

# zsh parses each command, and this trap prints it; ERR_EXIT makes zsh skip it, with all its expansions.
# Were that to fail, a restricted shell without PATH would still start no program and write no file.
NOTHING_RUNS = """PS1= PS2= PATH=; unsetopt prompt_sp prompt_cr; setopt restricted {option}
trap 'print -rn -- "$ZSH_DEBUG_CMD"$'"'\\\\0'"'; setopt err_exit' DEBUG
"""
END = "the-end"
# Our programs ignore a comment, unless it follows `--`.
OURS = re.compile(r"(?:^|&& )(?:\w+=\S+ )*(?:\./inv|rabbitry|invoke) (?:(?!-- )[^|&;])*\Z")
# What zsh expands or redirects in the words of a command.
EXPANDED = re.compile(r"[`$*?[(<>|&{]| [~=]")


def commands(lines: str, *, knows_comments: bool = False) -> list[str] | None:
    """What an interactive zsh would run; None if it waits for more, as after an apostrophe."""
    typed = NOTHING_RUNS.format(option="interactive_comments" if knows_comments else "") + f"{lines}\n{END}\n"
    zsh = [str(shutil.which("zsh")), "-f", "-i", "+m", "+Z"]
    done = subprocess.run(
        zsh, input=typed, capture_output=True, encoding="utf-8", env={}, timeout=60, start_new_session=True
    )
    *found, last = done.stdout.split("\0")[:-1] or [""]
    return found if last == END else None


def fault(line: str) -> str:
    """What the comment of a line does in zsh; "" if nothing."""
    pasted, meant = commands(line), commands(line, knows_comments=True)
    if pasted == meant:
        return ""
    if pasted is None:
        return "zsh waits for the end of a quotation"
    if not meant:
        # A line of its own, such as `# on the host`, is no command: zsh may only fail to find `#`.
        return f"zsh runs {pasted}" if pasted[1:] or EXPANDED.search("".join(pasted)) else ""
    if len(pasted) != len(meant) or not pasted[-1].startswith(meant[-1]):
        return f"zsh runs {pasted}"
    if EXPANDED.search(pasted[-1].removeprefix(meant[-1])):
        return "zsh expands a word of the comment"
    return "" if OURS.search(meant[-1]) else "the program gets the comment as arguments"


def lines_to_paste(page: str) -> Iterator[str]:
    """The commands in a page's blocks: after `$ ` or `hint: `, in a block of commands, or by their look."""
    for found in re.finditer(r"(?ms)^ *```(\w*)\n(.*?)^ *```", page):
        language, block = found.groups()
        # On the page of a known problem, only the first section quotes what programs print.
        is_advice = not language and "## Confirm" in page[: found.start()]
        has_commands = (language == "sh" or is_advice) and not block.startswith("$ ")
        for line in re.findall(r"(?m)^ *((?:.*\\\n)*.+)", block):
            if shown := re.match(r"(?s)(?:\$|hint:) (.*)", line):
                yield shown[1]
            elif has_commands or (not language and line in texts.in_string(line)):
                yield line


@pytest.mark.parametrize(
    ("line", "is_bad"),
    [
        ("./inv up   # sets it up, with a sample", False),
        ("cd ~/shop && rabbitry dev   # runs it", False),
        ("grep ' # a' file | sort; echo $(id -u)#", False),
        ("./inv test   # Rabbitry's own", True),
        ("./inv tasks   # `./inv deploy` keeps it", True),
        ("./inv smoke   # later; ./inv rollback", True),
        ("./inv up   # why not?", True),
        ("./inv up   # (on web1)", True),
        ("./inv up   # a > b", True),
        ("./inv up   # do !this", True),
        ("./inv run -- ls   # lists them", True),
        ("./inv logs | less   # pages", True),
        ("uv tool install .   # in the clone", True),
        ("# on the host", False),
        ("# on the host; reboot it", True),
        ("# in your project's folder", True),
    ],
)
def test_what_zsh_does_with_a_comment_is_found(line: str, is_bad: bool) -> None:
    assert bool(fault(line)) == is_bad


def test_zsh_runs_nothing_here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    typed = ["print ran", "print $(print ran) `print ran` > made", "exit"]
    assert commands("; ".join(typed)) == typed and not [*tmp_path.iterdir()]


def test_no_comment_on_a_page_runs_or_fails() -> None:
    pages = [path for path in files() if path.suffix == ".md"]
    found = {line: path for path in pages for line in lines_to_paste(text(path)) if "#" in line}
    assert {"README.md", "docs"} <= {path.parts[0] for path in found.values()}
    wrong = [f"{path}: {line}\n  {why}" for line, path in found.items() if (why := fault(line))]
    assert not wrong, "\n".join(wrong)


@pytest.mark.ci
def test_no_remark_on_a_screen_runs_or_reaches_a_command() -> None:
    strings = {
        found
        for path in python_files("rabbitry/", "plugins/")
        if "contributing" not in path.parts
        for node in nodes(path)
        if isinstance(node, ast.JoinedStr | ast.Constant)
        and re.search(r"\S   # \S", found := texts.as_text(node))
    }
    assert len(strings) > 175
    screens = [report.block(Fault("it fails", hint)).partition("hint: ")[2] for hint in sorted(strings)]
    lines = [line for screen in screens for line in screen.split("\n")]
    remarks = [line for line in lines if line.lstrip().startswith("#")]
    assert commands("\n".join(remarks)) == [] and len(remarks) >= len(strings) - 10
    wrong = [line for line in lines if "#" in line and line not in remarks and fault(line)]
    assert not wrong, "\n".join(wrong)


def hints_in(node: ast.AST) -> list[ast.expr]:
    """What a node of code gives as a hint: an error's second argument, or a value that is named so."""
    match node:
        case ast.Call(called, arguments, named):
            is_error = re.search("(Error|Fault|Failure|Broken)$", ast.unparse(called))
            given = [one.value for one in named if one.arg in ("hint", "command")]
            return [*given, *arguments[1:2]] if is_error else given
        case ast.Assign([ast.Name(name)], value) if name.lower().endswith("hint"):
            return [value]
    return []


def test_a_command_in_backticks_stands_only_in_a_remark() -> None:
    found = [
        (str(path), without_remarks(texts.as_text(hint)))
        for path in python_files("rabbitry/", "plugins/")
        for node in nodes(path)
        for hint in hints_in(node)
    ]
    assert len(found) > 500
    assert [one for one in found if re.search(r"`(\./inv|rabbitry|sudo|git|rm) ", one[1])] == []


def test_a_pasted_remark_runs_nothing_whatever_it_says() -> None:
    remark = "it's `a`; b && c | d > e $(f) !g \"h"
    assert commands(report.hint(f"./inv up   # {remark}").removeprefix("hint: ")) == ["./inv up"]
