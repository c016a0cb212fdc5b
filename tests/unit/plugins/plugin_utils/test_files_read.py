"""What a process reads is noted, whichever function reads it; in a process of its own, as a hook stays."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

PROGRAM = """
import json, os, pathlib
from ansible_collections.rabbitry.stack.plugins.plugin_utils import files_read
reads = files_read.Reads()
import csv
open("key").close()
os.close(os.open(b"constraints.txt", os.O_RDONLY))
with reads.of_sources():
    list(pathlib.Path("wheels").iterdir())
    open("key").close()
pathlib.Path("state/secret").read_text()
pathlib.Path("written").write_text("")
try:
    open("missing")
except OSError:
    pass
print(json.dumps([files_read.inputs(paths, ["state"]) for paths in (reads.others, reads.for_sources)]))
"""


def test_files_and_folders_that_were_read_or_looked_for_are_inputs(tmp_path: Path) -> None:
    for name in ("key", "constraints.txt", "wheels/a.whl", "state/secret"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path))}
    output = subprocess.check_output(
        [sys.executable, "-c", PROGRAM], cwd=tmp_path, env=environment, timeout=30
    )
    paths, for_sources = ([*map(Path, texts)] for texts in json.loads(output))
    assert [path.name for path in for_sources] == ["key", "wheels"]
    below = [path.name for path in paths if tmp_path in path.parents]
    assert below == ["constraints.txt", "key", "missing"]
    assert not any(path.name.startswith("csv") for path in paths)
