"""A backup is whole or it is not used: what was changed, is missing or has another key is named."""

from __future__ import annotations

import hashlib
import io
import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.backup import age
from ansible_collections.rabbitry.stack.plugins.module_utils.backup.archive import MANIFEST, PROOF
from ansible_collections.rabbitry.stack.plugins.module_utils.host.files import checksum
from ansible_collections.rabbitry.stack.plugins.plugin_utils.backup_key import backup_recipient

from rabbitry.backup.archive import open_backup, verify_files
from rabbitry.backup.keys import Key, key
from rabbitry.errors import StackError
from tests.unit.shared.stack.backups import written

ONE, LINES = "one.json", "lines"
CONTENT = {"password": "open sesame"}
FILES = {ONE: json.dumps(CONTENT).encode(), LINES: b"first\nsecond\n"}


@pytest.fixture
def place(tmp_path: Path) -> Path:
    return written(tmp_path / "kept", FILES)


@pytest.fixture
def key_file(tmp_path: Path) -> Path:
    path = tmp_path / "key"
    path.write_text("sesame\n", encoding="utf-8")
    return path


@pytest.fixture
def encrypted(tmp_path: Path, key_file: Path) -> Path:
    return written(tmp_path / "encrypted", FILES, key(str(key_file)).for_age("one salt for all tests"))


def edit_manifest(place: Path, **changes: object) -> None:
    manifest = json.loads((place / MANIFEST).read_bytes())
    (place / MANIFEST).write_text(json.dumps({**manifest, **changes}), encoding="utf-8")


def test_a_whole_backup_is_used_and_its_owner_s_alone(place: Path) -> None:
    found = open_backup(place)
    assert (found.read(ONE), list(found.lines(LINES))) == (CONTENT, [b"first\n", b"second\n"])
    assert {path.stat().st_mode & 0o777 for path in place.iterdir()} == {0o600}


def test_lines_that_format_1_has_split_come_back_in_their_order(tmp_path: Path) -> None:
    files = {f"{LINES}.{number}".removesuffix(".1"): b"%d\n" % number for number in range(1, 13)}
    assert list(open_backup(written(tmp_path / "kept", files, schema=1)).lines(LINES)) == [*files.values()]


@pytest.mark.parametrize("name", [ONE, LINES])
def test_a_changed_file_is_named(place: Path, name: str) -> None:
    (place / name).write_bytes(b"other")
    with pytest.raises(StackError, match=f"{name}` was changed after the backup"):
        verify_files(place)


@pytest.mark.parametrize("name", [ONE, MANIFEST, PROOF])
def test_a_missing_file_is_told(encrypted: Path, name: str) -> None:
    (encrypted / name).unlink()
    with pytest.raises(StackError, match="is not a usable backup"):
        verify_files(encrypted)


@pytest.mark.parametrize(
    ("text", "said"), [('{"schema": 7}', "schema 7"), ('{"schema": 1}', "lacks"), ("[]", "")]
)
def test_another_manifest_is_refused(place: Path, text: str, said: str) -> None:
    (place / MANIFEST).write_text(text, encoding="utf-8")
    with pytest.raises(StackError, match=f"is not a usable backup.*{said}"):
        verify_files(place)


def test_with_a_key_each_file_is_one_of_age(encrypted: Path, key_file: Path) -> None:
    assert all((encrypted / name).read_bytes().startswith(b"age-encryption.org/v1\n") for name in FILES)
    assert open_backup(encrypted, str(key_file)).read(ONE) == CONTENT
    assert b"age1" not in (encrypted / MANIFEST).read_bytes(), "the public key would let anybody write one"


def test_a_changed_file_is_found_although_its_checksum_was_changed_too(
    encrypted: Path, key_file: Path
) -> None:
    (encrypted / ONE).write_bytes((encrypted / LINES).read_bytes())
    edit_manifest(encrypted, files={name: checksum(encrypted / name) for name in FILES})
    with pytest.raises(StackError, match=f"{MANIFEST}` was changed after the backup"):
        open_backup(encrypted, str(key_file))


def test_a_changed_time_is_found(encrypted: Path, key_file: Path) -> None:
    edit_manifest(encrypted, time=2e9)
    with pytest.raises(StackError, match="was changed after the backup"):
        open_backup(encrypted, str(key_file))


def test_another_key_is_refused(encrypted: Path, key_file: Path) -> None:
    key_file.write_text("another", encoding="utf-8")
    with pytest.raises(StackError, match=r"the key \(`.*/key`\) does not decrypt"):
        open_backup(encrypted, str(key_file))


@pytest.mark.parametrize("text", [b"sesame", b"\xef\xbb\xbfsesame\r\n", "sesame\u00a0".encode()])
def test_the_role_and_the_commands_make_one_key_of_a_file(text: bytes) -> None:
    assert Key(text, "").for_age("salt").recipient == backup_recipient("sesame", "salt")


def test_a_key_need_not_be_text() -> None:
    secret = b"\xff\x00\xfe"
    assert Key(secret, "").for_age("s").recipient == backup_recipient(
        secret.decode(errors="surrogateescape"), "s"
    )


def test_the_private_key_is_made_as_the_manual_says() -> None:
    assert age.private_key(b"sesame", "s") == hashlib.scrypt(
        b"sesame", salt=b"s", n=32768, r=8, p=3, maxmem=2**26, dklen=32
    )


@pytest.mark.parametrize("error", [KeyboardInterrupt, ConnectionError])
def test_an_error_of_the_source_passes_through_the_encryption(error: type[BaseException]) -> None:
    def chunks() -> Iterator[bytes]:
        yield from (b"", b"x" * 100_000)
        raise error

    with pytest.raises(error):
        Key(b"sesame", "").for_age().encrypt(chunks(), io.BytesIO())


@pytest.mark.parametrize(("text", "said"), [("", "is empty"), (" \n", "is empty"), (None, "cannot be read")])
def test_a_key_that_is_none_is_refused(key_file: Path, text: str | None, said: str) -> None:
    key_file.unlink() if text is None else key_file.write_text(text, encoding="utf-8")
    with pytest.raises(StackError, match=said):
        key(str(key_file))


def test_without_a_terminal_a_needed_key_is_named(encrypted: Path) -> None:
    with pytest.raises(StackError, match="no terminal to ask on"):
        open_backup(encrypted)
