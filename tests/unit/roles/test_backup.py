"""What the role puts on a host is what the service for backups starts with."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

from rabbitry.backup.keys import Key
from tests.unit.shared.playbooks.role_arguments import noted, packed


@pytest.mark.ci
def test_it_speaks_tls_when_the_stack_does(tmp_path: Path) -> None:
    given = noted(
        "backup", tmp_path, {"backup_tls": True, "backup_broker_port": 15671, "backup_key": "sesame"}
    )
    service = Service.from_vars(given["services"][0])
    (program,) = given["place"]["files"]
    settings_file, key = given["place"]["secret_files"]
    assert service.command[-2:] == (program["path"], settings_file["path"])
    assert {one["mode"] for one in (settings_file, key)} == {"0600"}
    module, names = packed(program["content"])
    assert module == "backup.service" and {module, "backup.writer", "backup.folder"} <= names
    settings = json.loads(settings_file["content"])
    assert settings["broker"]["url"] == "https://127.0.0.1:15671" and settings["redis"]["tls"] is True
    assert settings["key_file"] == key["path"] and given["packages"] == {"names": ["age"]}
    assert key["content"] == Key(b"sesame", "").for_age(settings["salt"]).recipient + "\n"
