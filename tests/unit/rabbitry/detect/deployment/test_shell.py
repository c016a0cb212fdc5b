"""Which commands a start script would run."""

from __future__ import annotations

from pathlib import PurePosixPath

import pytest

from rabbitry.detect.deployment.process import Place
from rabbitry.detect.deployment.shell import Shell
from rabbitry.detect.parsing.source_files import TOP
from tests.unit.shared.projects.layouts import laid

BY_CASE = (
    'case "$1" in\n  web|site) serve ;;\n  worker)\n    shift\n    work "$@"\n    ;;\n  *) other ;;\nesac\n'
)
BY_IF = 'if [ "$1" = web ]; then serve; elif [[ "$1" == "worker" ]]\nthen\n work\nelse other\nfi\nlast'


def commands(root, text, **scripts):
    """The commands as lines; those that are not certain begin with `?`."""
    files = laid(root, {f"{name}.sh": script for name, script in scripts.items()})
    found = Shell(files, PurePosixPath("Procfile"), Place.at(TOP)).read(text)
    return ["?" * (not one.is_certain) + "|".join(one.words) for one in found]


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("a 'b c' \"d e\" f\\ g # h\nb \\\n  c", ["a|b c|d e|f g", "b|c"]),
        ("a >log 2>&1 && b < in; c &\nd", ["a", "b", "c", "d"]),
        ("a || b; [ x = y ] && c; [ x = x ] || d; [ -n $E ] && e", ["a", "?b", "?e"]),
        ("python << END\ncelery worker\nEND\nb", ["python", "b"]),
        (
            'N=4\nexport Q="a,b"\nc -c $N -Q "${Q}" ${L:-info} $NONE $(nproc)',
            ["c|-c|4|-Q|a,b|info|${NONE}|${?}"],
        ),
        ('if [ "$SWITCH" = 1 ]; then a; else b; fi; c', ["?a", "?b", "c"]),
        ("until ready; do sleep 1; done; a", ["?ready", "?sleep|1", "a"]),
        ("unused() {\n a\n}\nused() { b $1; }\nused x", ["b|x"]),
        ("exec env A=1 poetry run python -m celery worker", ["celery|worker"]),
        ("uv run --no-sync --group x celery beat", ["celery|beat"]),
        ("./wait-for-it.sh db:5432 -- gunicorn a", ["gunicorn|a"]),
        ("watchfiles --filter python celery.__main__.main --args '-A a worker'", ["celery|-A|a|worker"]),
        ("bash -ec 'a && exec b'", ["a", "b"]),
        ("if [ x = x ]; then a; exit 0; fi; b", ["a"]),
        ("if ready; then a; fi; (b | c) && { d; }", ["ready", "?a", "b", "c", "d"]),
    ],
)
def test_the_commands_of_a_text(tmp_path, text, found):
    assert commands(tmp_path, text) == found


@pytest.mark.parametrize(
    ("script", "arguments", "found"),
    [
        (BY_CASE, "site", ["serve"]),
        (BY_CASE, "worker -Q a", ["work|-Q|a"]),
        (BY_CASE, "", ["other"]),
        (BY_IF, "web", ["serve", "last"]),
        (BY_IF, "worker", ["work", "last"]),
        (BY_IF, "", ["other", "last"]),
        ('prepare\nexec "$@"', "serve 'a b'", ["prepare", "serve|a b"]),
    ],
)
def test_a_script_follows_its_arguments(tmp_path, script, arguments, found):
    assert commands(tmp_path, f"sh -e start.sh {arguments}", start=script) == found


@pytest.mark.parametrize(
    "script", ["./start.sh\n" * 30, "A=xx\n" + "A=$A$A\n" * 200, "f() { f; f; f; f; }; f"]
)
def test_a_script_without_an_end_is_given_up(tmp_path, script):
    assert len(commands(tmp_path, "./start.sh", start=script)) < 10


def test_the_line_of_a_script_that_is_not_understood_is_named(tmp_path):
    files = laid(tmp_path, {"start.sh": "a\necho 'not closed\n"})
    Shell(files, PurePosixPath("Procfile"), Place.at(TOP)).read("./start.sh")
    assert files.unreadable == {PurePosixPath("start.sh"): "line 2 is not understood"}


def test_a_script_outside_of_the_project_is_not_read(tmp_path):
    (tmp_path / "outside.sh").write_text("found\n")
    (tmp_path / "project").mkdir()
    assert commands(tmp_path / "project", "../outside.sh") == ["../outside.sh"]
