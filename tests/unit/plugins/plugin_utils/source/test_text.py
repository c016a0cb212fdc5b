"""Text files of a project as editors on every system save them."""

from __future__ import annotations

import codecs
import tomllib

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.error import ProjectError
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.text import decoded, tables

TEXT = "celery\r\nhumanize==4.12.1  # schön\r\n"


@pytest.mark.parametrize(
    "content",
    [
        TEXT.encode(),
        TEXT.encode("utf-8-sig"),
        codecs.BOM_UTF16_LE + TEXT.encode("utf-16-le"),
        codecs.BOM_UTF16_BE + TEXT.encode("utf-16-be"),
        TEXT.encode("utf-32"),
        TEXT.encode("utf-16-le"),
    ],
)
def test_a_text_is_read_in_each_form_of_unicode(content: bytes) -> None:
    assert decoded(content, "requirements.txt") == TEXT


def test_an_accent_of_another_code_page_spoils_only_its_comment() -> None:
    assert decoded(TEXT.encode("cp1252"), "requirements.txt") == TEXT.replace("ö", "\ufffd")
    assert tables("a = 1  # schön\r\n".encode("cp1252"), "pyproject.toml") == {"a": 1}


def test_what_is_no_text_is_named() -> None:
    with pytest.raises(ProjectError, match=r"`requirements\.txt`"):
        decoded(b"PK\x03\x04\0\0", "requirements.txt")


@pytest.mark.parametrize(
    ("newer", "same"),
    [
        (
            'a = {\r\n  b = "}#,",  # it\'s {\n  c = { d = [\n1,\n], },\n}\ne = 1',
            'a = {b = "}#,", c.d = [1]}\ne = 1',
        ),
        ('a = [{\nb = """x,}\n"y""""}]', "a = [{b = '''x,}\n\"y\"'''}]"),
        (r'a = "\e\x41\\x41"' + "\nb = '\\e'", r'a = "\u001bA\\x41"' + "\nb = '\\e'"),
        ("a = 07:32\nb = 2025-01-02T03:04+01:00", "a = 07:32:00\nb = 2025-01-02T03:04:00+01:00"),
    ],
)
def test_toml_is_read_as_uv_reads_it(newer: str, same: str) -> None:
    assert tables(newer.encode(), "uv.lock") == tomllib.loads(same)


def test_a_fault_in_newer_toml_keeps_its_line() -> None:
    with pytest.raises(ProjectError, match="line 4"):
        tables(b"a = {\nb = 1,\n}\nc = \n", "uv.lock")
