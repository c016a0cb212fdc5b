"""What the role puts on a host is what the watcher starts with."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import HERE
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import settings

from tests.unit.shared.playbooks.role_arguments import noted, packed
from tests.unit.shared.stack.stack_document import SECRETS, document

SECRET = "https://example.org/secret?a=b&c=%20"
GIVEN = {"watch_host": "localhost", "watch_secrets": SECRETS, "watch_notify": [SECRET], "watch_restart": True}


@pytest.fixture(scope="module")
def given(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Any]:
    folder = tmp_path_factory.mktemp("watch")
    (folder / "stack.json").write_text(json.dumps(document()))
    here = {"ansible_facts": {"rabbitry": {"layout": HERE.facts()}}}
    return noted("watch", folder, {**GIVEN, **here, "watch_stack_file": str(folder / "stack.json")})


@pytest.mark.ci
def test_its_settings_are_those_that_the_watcher_reads(given: dict[str, Any], tmp_path: Path) -> None:
    (secret,) = given["place"]["secret_files"]
    assert (secret["path"], secret["mode"], secret["user"]) == (
        str(settings.FILE),
        "0600",
        HERE.owner["user"],
    )
    (tmp_path / "watch.json").write_text(secret["content"])
    read = settings.Settings.read(tmp_path / "watch.json")
    assert (read.notify, read.restart, read.secrets) == ((SECRET,), True, SECRETS)
    assert read.question.here.name == "localhost"


def test_its_service_starts_what_was_put_there(given: dict[str, Any]) -> None:
    service = Service.from_vars(given["services"][0])
    (program,) = given["place"]["files"]
    assert program["path"] in service.command and program["path"] in service.watch
    assert service.name == settings.SERVICE and service.ready.file == str(settings.READY)
    module, names = packed(program["content"])
    assert module == "watch.service" and "facts.evidence.collect" in names
