"""What a process reads is recorded, whichever function reads it; in a process of its own, as a hook stays."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

PROGRAM = """
import json, os, pathlib
import ansible
from ansible_collections.rabbitry.stack.plugins.plugin_utils import reads
read = reads.Reads()
import csv
open("key").close()
os.close(os.open(b"constraints.txt", os.O_RDONLY))
os.getenv("by_getenv"), "BY_IN" in os.environ, os.path.expandvars("$BY_DOLLAR")
os.path.exists("absent"), pathlib.Path("wheels").is_dir(), os.path.islink("link")
with read.of_sources():
    list(pathlib.Path("wheels").iterdir())
    open("key").close()
    pathlib.Path("state/cache").read_text(), os.path.exists("tested for a source"), dict(os.environ)
with read.paused():
    open("of a host").close()
pathlib.Path("state/secret").read_text(), os.path.exists("state/absent")
pathlib.Path("written").write_text("")
try:
    open("missing")
except OSError:
    pass
print(json.dumps(read.result([], pathlib.Path("state"))))
"""


def test_what_was_opened_tested_or_asked_for_is_recorded(tmp_path: Path) -> None:
    for name in ("key", "constraints.txt", "wheels/a.whl", "state/secret", "state/cache", "of a host"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    (tmp_path / "link").symlink_to("key")
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path))}
    output = subprocess.check_output(
        [sys.executable, "-c", PROGRAM], cwd=tmp_path, env=environment, timeout=30, text=True
    )
    read = json.loads(output.replace(f"{tmp_path}/", ""))
    assert read["opened"] == ["constraints.txt", "key", "missing"]
    assert read["for_sources"] == ["key", "wheels"]
    assert read["stored"] == ["state/absent", "state/secret"]
    tested = {path: kind for path, kind in read["tested"].items() if not path.startswith("/")}
    assert tested == {"absent": "", "link": "- key", "wheels": "d"}
    assert (read["environment"], read["unrecorded"]) == (["BY_DOLLAR", "BY_IN", "by_getenv"], [])
