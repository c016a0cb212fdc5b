"""Explaining: entries by literal text, the most telling first, and an honest no."""

from __future__ import annotations

import io
import tracemalloc
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry

from rabbitry.commands.diagnosis import explain
from rabbitry.doctor import log_text
from rabbitry.doctor.symptoms import rank


def entry(slug: str, *symptoms: str, **more: Any) -> Entry:
    return Entry(
        slug=slug,
        title=slug,
        why="because",
        severity="stops",
        services=(),
        platforms=(),
        symptoms=symptoms,
        **more,
    )


KNOWN = {
    one.slug: one
    for one in (
        entry("redis/save", "Failed opening the temp RDB file … for saving: Permission denied"),
        entry(
            "redis/misconf", "MISCONF Redis is configured to save RDB snapshots, but it's currently unable"
        ),
        entry("celery/refused", "[Errno 111] Connection refused"),
        entry("flower/refused", "flower: … [Errno 111] Connection refused"),
        entry("rabbitmq/boot", "cannot_log_to_file", weak=("Configuring logger redirection",)),
        entry("a/cause", "short cause", explains=("a/consequence",)),
        entry("a/consequence", "a much longer consequence of it"),
    )
}


def slugs(text: str) -> list[str]:
    return [match.entry.slug for match in rank(text, KNOWN)]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            "# Failed opening the temp RDB file temp-12.rdb (in /x y) for saving: Permission denied",
            ["redis/save"],
        ),
        (
            "MISCONF Redis is configured\n to save RDB   snapshots, but it\u2019s currently unable",
            ["redis/misconf"],
        ),
        ("\x1b[31m[Errno 111] Connection\x1b[0m refused", ["celery/refused"]),
        ("flower: broker [Errno 111] Connection refused", ["flower/refused", "celery/refused"]),
        ("a much longer consequence of it, short cause", ["a/cause", "a/consequence"]),
        ("Configuring logger redirection", ["rabbitmq/boot"]),
        ("Configuring logger redirection\nConnection: [Errno 111] Connection refused", ["celery/refused"]),
        ("Failed opening the temp RDB file\nand on another line for saving: Permission denied", []),
        ("connection refused", []),
        ("to save RDB snapshots, but it's currently unable to persist", ["redis/misconf"]),
        ("a connection to somebody was refused", []),
        ("all is well", []),
        ("", []),
    ],
)
def test_the_likeliest_entry_comes_first(text: str, expected: list[str]) -> None:
    assert slugs(text) == expected


def test_a_file_and_standard_input_are_read(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(explain, "entries", lambda: KNOWN)
    path = tmp_path / "worker.log"
    path.write_text("noise\n" * 400 + "x: [Errno 111] Connection refused\n" + "noise\n" * 400)
    for arguments in ({"file": str(path)}, {"text": str(path)}):
        assert explain.explain(**arguments) == 0
        said = capsys.readouterr().out
        assert said.startswith("celery/refused   ")
        assert "found: x: [Errno 111] Connection refused" in said
    assert explain.explain("nothing known") == explain.NO_MATCH
    assert "none of the 7 known problems prints this" in capsys.readouterr().out


SAID = "Fehler: für später\nx: [Errno 111] Connection refused “so”\n"


@pytest.mark.parametrize(
    ("content", "text"),
    [
        (SAID.encode(), SAID),
        (SAID.encode("utf-8-sig"), SAID),
        (SAID.encode("utf-16"), SAID),
        (b"\xfe\xff" + SAID.encode("utf-16-be"), SAID),
        (SAID.encode("utf-16-le"), SAID),
        (SAID.encode("utf-16-be"), SAID),
        ("für\n".encode() + "für".encode("cp1252"), "für\nf\ufffdr"),
        (b"\x81 nobody's\r\n", "\ufffd nobody's"),
        (b"", ""),
    ],
)
def test_a_log_is_read_in_the_encoding_that_it_was_saved_in(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, content: bytes, text: str
) -> None:
    (tmp_path / "worker.log").write_bytes(content)
    assert "".join(explain._parts("", str(tmp_path / "worker.log"))).strip("\ufeff\n") == text.strip("\n")
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(content), encoding="ascii"))
    assert "".join(explain._parts("", "")).strip("\ufeff\n") == text.strip("\n")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
@pytest.mark.parametrize("noise", ["a line of a log\n", "no end of line "])
@pytest.mark.ci
def test_a_long_log_is_searched_to_its_end_in_little_memory(
    noise: str,
    encoding: str,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    monkeypatch.setattr(explain, "entries", lambda: KNOWN)
    monkeypatch.setattr(log_text, "PART", 10_000)
    path = tmp_path / "worker.log"
    path.write_text(noise * 200_000 + "[Errno 111] Connection refused", encoding=encoding)
    tracemalloc.start()
    try:
        assert explain.explain(file=str(path)) == 0
        assert tracemalloc.get_traced_memory()[1] < path.stat().st_size / 3
    finally:
        tracemalloc.stop()
    assert capsys.readouterr().out.startswith("celery/refused")


def test_a_symptom_that_lies_in_two_parts_is_found() -> None:
    (match,) = rank(["noise\n" * 1000 + "x: [Errno 111]\n", "Connection refused\n"], KNOWN)
    assert (match.entry.slug, match.line) == ("celery/refused", "x: [Errno 111]")
