"""Asks at a terminal for the values that `init --env` would otherwise leave open in its files."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import may_be_secret
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted

from rabbitry import report
from rabbitry.detect.values import QUESTIONS, Entry, Kind
from rabbitry.projects.secrets_file import DATABASE, EXAMPLE


def answered(entries: Sequence[Entry], scheme: str) -> tuple[list[Entry], str]:
    """The `entries` with the user's answers, and the address of the database of this `scheme`, or "".

    Nothing is asked without a terminal. An empty answer leaves its question open.
    """
    count = sum(entry.kind in QUESTIONS for entry in entries) + bool(scheme)
    if not count or not report.confirm(f"A server needs {counted(count, 'value')} from you. Give them now?"):
        return [*entries], ""
    report.note("An empty answer leaves the question in the files. Secrets are not shown as you type.")
    address = report.ask_secret(f"{DATABASE}, like {scheme}://{EXAMPLE}: ").strip() if scheme else ""
    return [_answered(entry) if entry.kind in QUESTIONS else entry for entry in entries], address


def _answered(entry: Entry) -> Entry:
    example = f", like {entry.value.text}" if entry.value.text and "{{" not in entry.value.text else ""
    question = report.plain(f"{entry.name} ({entry.value.where}{example}): ")
    if not (text := (report.ask_secret if entry.is_secret else report.ask)(question).strip()):
        return entry
    is_secret = entry.is_secret or may_be_secret(entry.name, text)
    return Entry(entry.name, replace(entry.value, text=text), Kind.ANSWERED, is_secret)
