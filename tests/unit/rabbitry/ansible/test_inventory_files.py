"""Files of an inventory as people and programs save them: taken, or refused by file, line and column."""

from __future__ import annotations

import os
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from rabbitry.ansible.inventory_files import check_files
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment, find

TEXT = "stack_vhost: shop\nstack_user: müller\n"


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    (tmp_path / "inventory/group_vars").mkdir(parents=True)
    (tmp_path / "inventory/local.yml").write_text("all:\n  children:\n    local:\n      hosts: {web1: }\n")
    return find(root=tmp_path)


def beside(environment: Environment, name: str = "group_vars/local.yml") -> Path:
    path = environment.inventory.parent / name
    path.parent.mkdir(parents=True, exist_ok=True)
    return path


@pytest.mark.parametrize(
    "content",
    [
        TEXT.encode(), TEXT.encode("utf-8-sig"), TEXT.replace("\n", "\r\n").encode(), b"", b"# nothing\n",
        b"$ANSIBLE_VAULT;1.1;AES256\n3031", "motd: “Hello”\n".encode(), "stack_user: '“x”'\n".encode(),
        b"stack_user:\tshop\t# tabs\n", b"key: |\n  a\n  \ttext\n", b"a: !vault |\n  $ANSIBLE_VAULT\n",
    ],
)  # fmt: skip
def test_what_ansible_reads_as_it_is_meant_is_taken(environment: Environment, content: bytes) -> None:
    beside(environment).write_bytes(content)
    check_files(environment)


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"stack_vhost: shop\n\tstack_user: x\n", ", line 2, column 1: a tab is in a place where"),
        (b"stack_workers:\n- name: x\n\tqueues: [x]\n", ", line 3, column 1: a tab"),
        ("stack_vhost:\u00a0shop\n".encode(), ", line 1, column 13: a no-break space is in a place"),
        ("a: 1\n\u00a0\u00a0stack_user: x\n".encode(), ", line 2, column 1: a no-break space"),
        ("stack_user: x\u00a0\n".encode(), ", line 1, column 13: a no-break space is part of the text"),
        ("a: 1\nstack_user: “x”\n".encode(), ", line 2, column 13: `“`, a left double quotation mark, is"),
        (TEXT.encode("cp1252"), ", line 2, column 14: the byte 0xfc is not UTF-8"),
        (TEXT.encode("utf-16"), " is not in UTF-8 but in UTF-16"),
        (TEXT.encode("utf-16-be"), " is not in UTF-8 but in UTF-16"),
        (b'a: 1\nb: "c\nd: e\n', ", line 2, column 4: while scanning a quoted scalar, found unexpected end"),
        (b"a: 1\nb: [c\nd: e\n", ", line 2, column 4: while parsing a flow sequence"),
        (b"stack_user: @x\n", ", line 1, column 13: a value that begins with `@` must be in quotes"),
        (b"stack_user: {{ x }}\n", ", line 1, column 13: a value that begins with `{{` must be in quotes"),
        (b"stack_user: x\x07\n", ", line 1, column 14: a character 0x07"),
        (
            b"- a\n",
            ", line 1, column 1: the file must be a mapping of names to values, but begins with a list",
        ),
    ],
)
def test_what_ansible_misreads_is_named_by_its_place(
    environment: Environment, content: bytes, message: str
) -> None:
    path = beside(environment)
    path.write_bytes(content)
    with pytest.raises(StackError) as refused:
        check_files(environment)
    assert refused.value.message.startswith(f"`{path}`") and message in refused.value.message
    assert str(path) in refused.value.hint


def test_all_files_that_count_are_named_at_once_and_no_others(environment: Environment) -> None:
    names = ("group_vars/all/stack.yml", "group_vars/local.yml", "host_vars/web1.yml")
    for name in (*names, "group_vars/cluster.yml", "host_vars/web2.yml", "group_vars/local.yml~"):
        beside(environment, name).write_bytes(b"\ta: 1\n")
    with pytest.raises(StackError) as refused:
        check_files(environment)
    assert [fault.message.split("`")[1] for fault in refused.value.faults] == [
        str(beside(environment, name)) for name in names
    ]


INI = "[brokers]\r\n# müller\r\nweb1\r\n"


@pytest.mark.parametrize("name", ["hosts.ini", "hosts", "hosts.txt"])
@pytest.mark.parametrize(("encoding", "cause"), [("utf-8-sig", "byte order mark"), ("utf-16", "UTF-16")])
@pytest.mark.programs("iconv", "tail")
def test_an_ini_inventory_from_windows_is_named_and_its_hint_mends_it(environment, name, encoding, cause):
    (path := beside(environment, name)).write_bytes(INI.encode(encoding))
    with pytest.raises(StackError, match=cause) as refused:
        check_files(replace(environment, inventory=path))
    subprocess.run(["sh", "-c", refused.value.hint], check=True)
    assert path.read_bytes() == INI.encode()


def test_another_code_page_is_taken_in_a_comment_line_of_ini_alone(environment: Environment) -> None:
    (path := beside(environment, "hosts")).write_bytes(INI.encode("cp1252"))
    check_files(replace(environment, inventory=path))
    path.write_bytes(INI.replace("# ", "").encode("cp1252"))
    with pytest.raises(StackError, match="line 2, column 2: the byte 0xfc"):
        check_files(replace(environment, inventory=path))


@pytest.mark.parametrize("name", ["local.yml", "group_vars/local.yml"])
def test_a_large_file_is_refused_unread(environment: Environment, name: str, monkeypatch) -> None:
    (path := beside(environment, name)).write_bytes(b"#" * 10**7)
    check_files(environment)
    os.truncate(path, 10**8)
    read = Path.read_bytes
    monkeypatch.setattr(Path, "read_bytes", lambda one: pytest.fail("read") if one == path else read(one))
    with pytest.raises(StackError, match=r"local\.yml` has 100\.0 MB"):
        check_files(environment)


@pytest.mark.parametrize("text", ["a: &a [*a]", "a: " + "[" * 5000 + "]" * 5000], ids=len)
def test_values_that_nest_without_end_are_refused(environment: Environment, text: str) -> None:
    beside(environment).write_text(text)
    with pytest.raises(StackError, match=r"local\.yml`, line 1.*nest"):
        check_files(environment)
