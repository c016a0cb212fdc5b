"""Says without Ansible whether this machine's stack, or its broker, is as the last run left it."""

from __future__ import annotations

import hashlib
import json
import os
import re
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from rabbitry.errors import StackError
from rabbitry.hosts import programs, run_log
from rabbitry.hosts.inventory import runs_on
from rabbitry.installation import COLLECTIONS, PRODUCT
from rabbitry.report import Progress
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE

NAME = "last-up.json"
PLUGINS = "ansible_collections.rabbitry.stack.plugins"
TIMEOUT = 20.0
# The parts of the release that decide how a host is set up.
PARTS = ("inventory", "playbooks", "roles", "plugins")
# Files above a project that its lock may be in.
LOCKS = ("uv.lock", "poetry.lock", "pdm.lock", "pyproject.toml", "requirements.txt")
PASSED_OVER = ("__pycache__", ".git")
MOST_FILES = 20_000
# Names of environment variables in an inventory, and those that Ansible reads itself.
VARIABLE = re.compile(r"\b[A-Z][A-Z0-9_]{2,}\b")
# What an inventory reads from elsewhere: the time, and all lookups but these three.
ELSEWHERE = re.compile(
    r"\bnow *\(|\b(?:lookup|query|q) *\( *['\"](?!(?:ansible\.builtin\.)?(?:env|password|vars)\b)"
)
# Its lookups read the environment's state, which is among the inputs.
WIRING = "wiring.yml"


class Part(NamedTuple):
    """What a run has set up: its phase in the progress, and the module that compares it.

    `inputs` are the keys in NAME for the inputs of such runs. The first is that of runs of only this part.
    """

    phase: str
    module: str
    inputs: tuple[str, ...]


HOST = Part("Host", f"{PLUGINS}.plugin_utils.preflight.unchanged", ("inputs",))
BROKER = Part("Broker", f"{PLUGINS}.module_utils.rabbitmq.declared", ("broker_inputs", "inputs"))


def is_unchanged(environment: Environment, progress: Progress, part: Part) -> bool:
    """Whether there is nothing to do for this part, as far as that can be told without Ansible."""
    if not environment.stack.exists() or runs_on(environment) == COMPOSE:
        return False
    if not are_inputs_unchanged(environment, part):
        return False
    with progress.step(part.phase) as phase, run_log.new(environment, "unchanged"):
        unchanged = _is_as_recorded(environment, part)
        phase.remark = "" if unchanged else "it has changed since the last run"
    return unchanged


def are_inputs_unchanged(environment: Environment, part: Part) -> bool:
    """Whether everything on this machine that the last successful run read is as it was."""
    recorded = _recorded(environment)
    known = {recorded.get(key) for key in part.inputs} - {None, ""}
    return bool(known) and inputs(environment, recorded["sources"]) in known


def _is_as_recorded(environment: Environment, part: Part) -> bool:
    """Whether this part of the host is as the last successful run left it."""
    argv = ["env", f"PYTHONPATH={COLLECTIONS}", sys.executable, "-B", "-m", part.module]
    question = json.dumps(_recorded(environment))
    try:
        answer = programs.run(argv, root=True, stdin=question, timeout=TIMEOUT)
    except StackError:
        return False
    return answer.code == 0 and answer.output.strip() == "true"


def remember(environment: Environment, began: float, part: Part) -> None:
    """Note the inputs of a successful run that began at this time, unless they have changed since."""
    if recorded := _recorded(environment):
        recorded[part.inputs[0]] = inputs(environment, recorded["sources"], began)
        path = environment.state / NAME
        temporary = path.with_suffix(".part")
        with os.fdopen(os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as stream:
            json.dump(recorded, stream)
        temporary.replace(path)


def _recorded(environment: Environment) -> dict[str, Any]:
    try:
        recorded: dict[str, Any] = json.loads((environment.state / NAME).read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return {}
    return recorded if recorded.get("schema") == 1 else {}


def inputs(environment: Environment, sources: Sequence[str], before: float = 0.0) -> str:
    """A digest of everything that `up` reads on this machine; "" when that cannot be told.

    With `before` it is "" too when a file was changed after that time.
    """
    total = hashlib.sha256()
    texts = ""
    for path in environment.inventory_files:
        text = path.read_text(encoding="utf-8", errors="replace")
        is_changed = before and path.stat().st_ctime >= before
        if is_changed or os.access(path, os.X_OK) or (path.name != WIRING and ELSEWHERE.search(text)):
            return ""
        texts += f"{path}\0{text}\0"
    names = {name for name in os.environ if name.startswith("ANSIBLE_")} | set(VARIABLE.findall(texts))
    total.update(texts.encode() + repr([(name, os.environ.get(name)) for name in sorted(names)]).encode())
    known = environment.in_use, environment.state / "applications.json"
    for path in (*sorted((environment.state / "secrets").rglob("*")), *known):
        total.update(path.read_bytes() if path.is_file() else b"")
    for count, path in enumerate(_files([PRODUCT / part for part in PARTS], sources)):
        status = path.lstat()
        if count >= MOST_FILES or (before and status.st_ctime >= before):
            return ""
        total.update(f"{path}\0{status.st_size}\0{status.st_mtime_ns}\0{status.st_mode}\n".encode())
    return total.hexdigest()


def _files(release: Sequence[Path], sources: Sequence[str]) -> Iterator[Path]:
    """Every file of the release and of the applications, and the locks above these."""
    for root in (*release, *map(Path, sources)):
        for folder, names, found in os.walk(root):
            names[:] = sorted(name for name in names if name not in PASSED_OVER)
            yield from (Path(folder, name) for name in sorted(found))
    for source in map(Path, sources):
        for above in source.parents:
            yield from (above / name for name in LOCKS if (above / name).is_file())
            if (above / ".git").exists():
                break
