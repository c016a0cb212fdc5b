"""Tells which defaults the applications in running containers have, for a checkout whose state lacks that."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import PurePosixPath

from .docker_cli import PROJECT, SERVICE, DockerError, run

FILES = "/etc/rabbitry/celery*.env 2>/dev/null"
# Prints `FILE:COUNT` for each application's file, then some of its lines as `FILE:LINE`, and no secret.
ASK = (
    f"grep -cH . {FILES}; grep -EH '^RABBITRY_(DEFAULTS|DEAD_LETTERS)=' {FILES}; "
    f"grep -EH '^[A-Z]+_RESULT_BACKEND=\"redis' {FILES} | sed 's/=.*@redis-server:/=/' | grep -v @"
)
ADDRESS = re.compile(r'_RESULT_BACKEND=(\d+)/(\d+)"')
KEYSPACE = "REDISCLI_AUTH=$(cat /run/secrets/redis) redis-cli -p {} info keyspace"


def applications(project: str) -> dict[str, dict[str, object]]:
    """Read from a compose project's running workers which defaults and which Redis database each application
    has, and whether it limits dead letters. The keys are the applications' names ("" for the only one); {} if
    Docker does not answer. One of them also has the databases `with_keys`.
    """
    listing = [
        "docker",
        "ps",
        f"--filter=label={PROJECT}={project}",
        f'--format={{{{.ID}}}} {{{{.Label "{SERVICE}"}}}}',
    ]
    try:
        running = [line.split() for line in run(listing).splitlines()]
        workers = [words[0] for words in running if words[-1].startswith("stack-worker")]
        answers = [run(["docker", "exec", worker, "sh", "-c", ASK], failing=True) for worker in workers]
    except DockerError:
        return {}
    found: dict[str, dict[str, object]] = {}
    servers = [words[0] for words in running if words[-1] == "redis-server"]
    for path, _, line in (one.partition(".env:") for answer in answers for one in answer.splitlines()):
        if not line:
            continue
        facts = found.setdefault(PurePosixPath(path).name.partition("-")[2], {"defaults": "stack"})
        if line == 'RABBITRY_DEFAULTS="celery"':
            facts["defaults"] = "celery"
        elif line.startswith("RABBITRY_DEAD_LETTERS="):
            facts["limits_dead_letters"] = True
        elif address := ADDRESS.search(line):
            facts["db"] = int(address[2])
            with suppress(DockerError, IndexError):
                keys = run(["docker", "exec", servers.pop(), "sh", "-c", KEYSPACE.format(address[1])])
                facts["with_keys"] = [int(db) for db in re.findall(r"^db(\d+):", keys, re.M)]
    return found
