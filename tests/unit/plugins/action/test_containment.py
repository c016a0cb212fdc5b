"""The environment of an image is filled by what fills those of hosts, and by nothing else."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path
from unittest.mock import patch

from ansible_collections.rabbitry.stack.plugins.action import containment

from tests.support.repository import ROOT


def test_the_builder_is_complete(tmp_path: Path) -> None:
    for name, text in containment.builder().items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    program = f"import runpy; runpy.run_path({str(ROOT / 'compose/fill.py')!r}, run_name='fill')"
    # Without the packages of this environment, as in an image.
    done = subprocess.run(
        [sys.executable, "-S", "-c", program],
        env={"PYTHONPATH": str(tmp_path)},
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr


def test_only_what_the_build_imports_can_outdate_an_image() -> None:
    program = (ROOT / "compose/fill.py").read_text()
    assert [name for name in containment.FILLING if name.rpartition(".")[2] not in program] == []
    assert not [name for name in containment.builder() if "/evidence/" in name or "/watch/" in name]


def test_running_containers_keep_their_health_checks_when_the_release_is_replaced(tmp_path: Path) -> None:
    servers = {"rabbitmq-server": {"files": [], "watch": []}, "redis-server": {"files": [], "watch": []}}
    given = {"project": "p", "apps": [], "servers": servers, "bind": "", "variables": {}, "dotenv": ""}
    texts = dict(containment.texts(given, {}, {}, {}, tmp_path, {}))
    programs = {path.name: path.read_text() for path in (ROOT / "compose/health").iterdir()}
    assert programs == {path.name: text for path, text in texts.items() if path.parent == tmp_path / "health"}
    mounts = [line for line in (ROOT / "compose/compose.yaml").read_text().splitlines() if ":ro" in line]
    assert mounts and all("${RABBITRY_DIR}/" in line for line in mounts)


def test_an_image_keeps_the_commit_that_it_was_first_built_from(tmp_path: Path) -> None:
    def commits(image: str, commit: str) -> dict[str, str]:
        found = containment.commits_of(
            [{"label": "app", "image": {"commit": commit}}], {"app": image}, tmp_path
        )
        given = {"project": "p", "apps": [], "servers": {}, "bind": "", "variables": {}, "dotenv": ""}
        with patch.object(containment.compose_files, "digests", return_value={}):
            texts = dict(containment.texts(given, {}, found, {}, tmp_path, {}))
        path = tmp_path / containment.COMMITS
        path.write_text(texts.get(path, "{}"))
        return found

    assert commits("one", "") == {}
    assert commits("one", "a") == commits("one", "b") == {"one": "a"}
    assert commits("two", "b") == {"two": "b"}
