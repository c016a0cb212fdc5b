"""No chain of hints goes in a circle, for any known problem, whether or not its fix helps."""

from __future__ import annotations

import re
import shlex
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import FILES

from rabbitry.commands.diagnosis import doctor, explain, fix
from rabbitry.doctor import collect
from rabbitry.doctor.entries import entries
from rabbitry.doctor.symptoms import PLACEHOLDER
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.support.repository import for_each

ENVIRONMENT = Environment("local", Path("inventory/local.yml"))
# These commands only lead on to the hint of a finding or of a known problem. A remark says what to do first.
LEADS_ON = re.compile(r"\./inv (?:(?:status|doctor)$|explain\b|fix\b)")


def hint_of(command, entry, capsys, *, is_found):
    """The first hint of a command while the problem `entry` stays, or is not the stack's."""
    _, verb, *words = shlex.split(command, comments=True)
    if verb in ("status", "doctor"):
        return entry.remedy() if is_found else ""
    try:
        explain.explain(words[0]) if verb == "explain" else fix.fix_one(ENVIRONMENT, words[0], yes=True)
    except StackError as error:
        return error.hint
    return next(iter(re.findall(r"hint: (.*)", capsys.readouterr().out)), "")


@pytest.mark.parametrize("is_found", [True, False])
def test_each_chain_ends_with_something_to_do_or_to_read(monkeypatch, capsys, is_found):
    monkeypatch.setattr(collect, "from_hosts", lambda _: SimpleNamespace(evidence=[], others=()))
    monkeypatch.setattr(Stack, "load", lambda _: SimpleNamespace(runs_on="hosts", watched=()))
    monkeypatch.setattr(fix.playbooks, "run", lambda *_, **__: None)
    for entry in entries().values():
        has_finding = is_found and entry.check
        found = (
            [Finding("wrong", slug=entry.slug, host="web1", command=entry.remedy())] if has_finding else []
        )
        monkeypatch.setattr(doctor, "examine", lambda *_, found=found: found)
        symptom = shlex.quote(entry.symptoms[0].replace(PLACEHOLDER, "x1"))
        for chain in (["./inv status"], [f"./inv explain {symptom}"]):
            while LEADS_ON.match(chain[-1]):
                capsys.readouterr()
                chain.append(hint_of(chain[-1], entry, capsys, is_found=has_finding))
                assert chain[-1] not in chain[:-1], chain


@for_each(FILES, lambda file: file.__name__)
def test_no_check_hints_a_command_that_would_show_its_finding_again(file):
    source = Path(file.__file__).read_text(encoding="utf-8")
    assert not re.findall(r"""["']\./inv (?:(?:status|doctor)["']|explain\b)""", source)


@pytest.mark.parametrize(
    ("text", "hint"),
    [
        ("ModuleNotFoundError: No module named 'celery.backends.amqp'", "set `result_backend`"),
        ("bash: flower: command not found", "celery -A APP flower"),
        ("WRONGPASS invalid username-password pair or user is disabled.", "./inv secrets redis"),
        ("stack-worker-default[7]: KeyError: 'No such transport: rpc'", "./inv fix celery/backend_amqp"),
    ],
)
def test_explain_hints_fix_only_for_what_the_stack_may_have_printed(capsys, text, hint):
    assert explain.explain(text) == 0
    assert re.findall(r"hint: (.*)", capsys.readouterr().out)[0].startswith(hint)
