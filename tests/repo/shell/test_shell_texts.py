"""Every shell text that the product runs or prints works with dash, and with a Mac's shell and tools."""

from __future__ import annotations

import ast
from itertools import chain

import pytest

from tests.repo.shell import rules, texts

# {(file, a part of the text): why the rules do not hold for it}
EXCEPTIONS = {
    ("compose/health/rabbitmq", "#!/bin/bash"): "it runs in RabbitMQ's container",
    ("troubleshooting/once/lock_stuck/fix.yml", "pipefail"): "its task names /bin/bash",
    ("rabbitry/cli/completion.py", "_rabbitry"): "each script is for one shell, and not for sh",
    ("plugins/plugin_utils/preflight/foreign_servers.py", "read -rs"): "POSIX has no way to hide a password",
    ("plugins/plugin_utils/preflight/foreign_servers.py", "tail --pid"): "a Mac gets `brew services`",
    ("plugins/module_utils/packages/dnf.py", "ps -C"): "only Linux has dnf",
    ("plugins/module_utils/checks/known.py", "overcommit_memory"): "only Linux has that setting",
    ("troubleshooting/redis/overcommit/README.md", "overcommit_memory"): "only Linux has that setting",
    ("plugins/module_utils/shell_path/directories.py", "set -gx"): "it is for fish",
    ("rabbitry/env/formats.py", "$(printf"): "it is the first half of a word",
    ("roles/rabbitmq/templates/etc/needrestart/rabbitry-rabbitmq.conf.j2", "$nrconf"): "it is Perl",
    ("roles/redis/templates/etc/needrestart/rabbitry-redis.conf.j2", "$nrconf"): "it is Perl",
    ("plugins/plugin_utils/stack/prometheus.py", "X"): "these are queries of Prometheus",
}


def faults(text: str) -> list[str]:
    return [*rules.faults(text), *rules.refused_options(text)]


def in_python(source: str) -> list[str]:
    return [found for _, found in texts.in_python(tuple(ast.walk(ast.parse(source))))]


def test_each_text_is_posix_and_works_on_a_mac() -> None:
    found, used, wrong = list(texts.all_texts()), set(), []
    for one in found:
        if why := faults(one.text):
            excused = {
                (path, part) for path, part in EXCEPTIONS if path == str(one.path) and part in one.text
            }
            used |= excused
            wrong += [] if excused else [f"{one}: {why[0]}"]
    assert not wrong, "\n".join(wrong)
    assert used == set(EXCEPTIONS)
    kinds = {one.path.suffix or one.path.name for one in found}
    assert kinds >= {"inv", "Dockerfile", ".sh", ".py", ".yml", ".j2", ".md"} and len(found) > 1000


def test_the_rules_refuse_what_dash_or_a_mac_refuses() -> None:
    beyond_posix = (
        *("[[ -n $x ]]", "a=(1 2)", "echo ${x//a/b}", "echo ${x:1:2}", "echo ${x,,}", "echo ${!x}", "x+=1"),
        *("cat <<<$x", "diff <(ls) a", "ls &>/dev/null", "ls |& cat", "function f { :; }", "((x++))"),
        *("source a", "local x", "echo -n a", r"echo 'a\n'", "printf $'a'", "read -p a b", "[ a == b ]"),
        *("set -o pipefail", "echo $RANDOM", "cp a{,.old}", "echo {1..3}", "if true; then", "echo 'a"),
    )
    old_bash = (
        "x=$(case $a in b) echo ;; esac)",
        'x="$(for a; do\ncase $a in (b) : ;; c) : ;; esac\ndone)"',
        'x="$(echo a # it\'s\n)"',
        "x=$(cat <<END\nit's\nEND\n)",
        'echo "$(echo "{a,b}")"',
        'echo "${@}"',
        'echo "${a:-it\'s}"',
    )
    gnu = (
        *("sed -i s/a/b/ file", "stat -c %a file", "date -d now", "sudo cp -T a b", "readlink -m a"),
        *("ls a -l", "x=$(ps -o etimes= -p 1)", "find . -printf %p", "head -n -1", "mkdir --parents a"),
    )
    assert [one for one in chain(beyond_posix, old_bash, gnu) if not faults(one)] == []


def test_the_rules_take_what_works_everywhere() -> None:
    portable = (
        "x=$(case $a in (b) echo ;; esac)",
        "case $a in b | c) x=$(echo) ;; esac",
        'exec "$@" 2>&1 <"$0/input" # it\'s fine here',
        'echo "${a:-b}" "${a%%/*}" "${#a}" $((a * 2 + 1)) $! "{a,b}"',
        "while IFS= read -r line; do printf '%s\\n' \"$line\"; done",
        "sed -i.old -e s/a/b/ file; find . -name x -exec ls -l {} +; rm -- -a; env A=b ls -l",
    )
    assert [(one, faults(one)) for one in portable if faults(one)] == []


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ('f"cd {folder} && ls"', ["cd X && ls"]),
        ('"for a in {words}; do echo ${{a}}; done"', ["for a in X; do echo ${a}; done"]),
        ('["/bin/sh", "-c", "a[1]=b"]', ["a[1]=b"]),
        ('"look at it with `ls -l`, and then: rm -r a"', ["ls -l", "rm -r a"]),
        ('"a=$(ls)\\nprintf %s: $a"', ["a=$(ls)\nprintf %s: $a"]),
        ('"ls -l && "', ["ls -l && X"]),
        ('"the host is down, so nothing was changed"', []),
        ('re.compile("a | b")', []),
    ],
)
def test_texts_are_found_in_python(source: str, expected: list[str]) -> None:
    assert [one.strip() for one in in_python(f"x = {source}")] == expected
