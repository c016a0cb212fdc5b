"""Long texts are wrapped or shortened, and what is pasted or searched for stays whole."""

from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import masked
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.tracebacks import (
    essentials,
    with_first_cause,
)

from rabbitry import events, report, terminal_text
from rabbitry.dev.processes import with_short_banner
from rabbitry.errors import Fault

BUILD = f"""\
error: Failed to build `python-ldap==3.4.4`
  cause: The build backend returned an error
         [stdout]
         gcc -Werror=format-security -c errors.c
         [stderr]
         dist.py:765: SetuptoolsDeprecationWarning: License classifiers are deprecated.
         p.c:1:10: fatal error: lber.h: No such file or directory
         error: Command '{["-I/usr/include"] * 50}' returned non-zero exit status 1.
""".splitlines()
IMPORT = """\
Traceback (most recent call last):
  File "/venv/lib/python3.13/site-packages/celery/app/utils.py", line 383, in find_app
    sym = symbol_by_name(app, imp=imp)
  File "/srv/shop/tasks.py", line 2, in <module>
    RATE = 1 / 0
           ~~^~~
ZeroDivisionError: division by zero
""".splitlines()


def test_a_line_breaks_after_a_clause_and_in_no_name_or_command():
    line = "the queue has grown, so look at `the daily report` by ./inv schedule --run daily --no-wait"
    assert terminal_text.wrapped(line, 26) == [
        "the queue has grown,",
        "  so look at",
        "  `the daily report` by",
        "  ./inv schedule --run daily --no-wait",
    ]


def test_a_command_stays_whole_and_has_its_remark_below():
    shown = report.sentence_or_command("celery beat -l INFO   # for tasks.py", report.COLUMNS - 12)
    assert shown == "celery beat -l INFO\n  #) for tasks.py"


def test_in_a_pipe_a_note_is_wrapped_and_a_warning_is_not(capsys):
    text = " ".join(["word"] * 50)
    report.warnings([Fault(text)])
    assert max(map(len, capsys.readouterr().err.splitlines())) <= 120
    report.warnings([Fault(text, text)])
    assert capsys.readouterr().err.count(text) == 2


def test_a_failed_build_shows_its_error_and_names_the_log():
    assert events.beside_log(Fault("failed", "hint", tuple(BUILD)), Path("up.log")).log == (
        "p.c:1:10: fatal error: lber.h: No such file or directory",
        "all 8 lines are in up.log",
    )


def test_a_failed_import_shows_the_applications_own_frames():
    assert essentials(with_first_cause(IMPORT, 20)) == [IMPORT[at] for at in (0, 3, 4, 6)]
    assert essentials(IMPORT[:3]) == IMPORT[:3]


def test_only_the_lists_of_celerys_banner_are_shortened():
    tasks = [f"  . task_{number}" for number in range(300)]
    shown = [*with_short_banner(iter(["[tasks]", *tasks, "", *tasks]))]
    assert shown == ["[tasks]", *tasks[:3], "and 297 more: ./inv call", "", *tasks]


def test_a_password_that_is_a_folders_name_is_masked_except_in_that_folders_path(tmp_path):
    (tmp_path / "saleor/current/saleor").mkdir(parents=True)
    frame = f'File "{tmp_path}/saleor/current/saleor/settings.py"'
    assert masked(frame, ["saleor"]) == frame
    for text in (
        "postgres://me:saleor@db",
        "GET /bot/saleor/",
        f"https://host{tmp_path}/saleor",
        "is saleor",
    ):
        assert "saleor" not in masked(text, ["saleor"])
