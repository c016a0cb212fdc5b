"""Runs seeded situations, and prints what `status` and the ledger say of each, as JSON.

Arguments: `dev`, `up`, `watched` or `watched_dev`, the seed, and optionally names of situations.
It runs in a test host.
"""

import json
import random
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Lock

import deployed
from project import WAIT, Project
from situations import SITUATIONS

AT_ONCE, BROKERS = 6, ("redis", "rabbitmq")
WAITING = "celery/tasks_waiting"
# For `tail -f`: pytest shows the rows only at the end.
RESULTS = Path("/var/tmp/situations.jsonl")
# Seconds by which a worker's record may be behind, and the default of `wait_seconds`.
SLACK, USUAL_WAIT = 3, 300
# Each `status` examines the whole host: several at once miss its deadline on a small machine.
LOOKING = Lock()


def verdict(project):
    """Look, and compare. Only a finding counts: "not checked" beside a fault is a miss."""
    with LOOKING:
        look, done = time.time(), project.status()
    waits = [project.longest_wait(moment) for moment in range(int(look) - SLACK, int(time.time()) + 2)]
    first_line, slugs = done.stdout.partition("\n")[0], set(re.findall(r"\[(\w+/\w+)\]", done.stderr))
    assert re.search("finding|nothing wrong", first_line), done
    if faults := project.faults(look):
        is_right = done.returncode == 1
    else:
        # While `status` looks, a wait may pass the threshold.
        faults, allowed = ["late"] if min(waits) > WAIT else [], {WAITING} if max(waits) >= WAIT else set()
        is_right = slugs == allowed if faults else slugs <= allowed
        if slugs and (patient := project.status(USUAL_WAIT)):
            is_right = is_right and not patient.returncode
    said = {"first_line": first_line, "findings": " ".join(done.stderr.split())}
    return {"is_right": is_right, "faults": faults, "waited": round(waits[SLACK]), **said}


def try_one(project):
    row = {"situation": project.name, "broker": project.broker, "api": project.has_api, "pool": project.pool}
    try:
        project.start()
        project.situation.happen(project)
        project.pause(project.situation.before_look)
        row |= verdict(project)
    except Exception as error:
        row |= {"is_right": False, "error": repr(error)}
    finally:
        line = json.dumps(row) + "\n"
        print(line, end="", flush=True)
        with RESULTS.open("a") as results:
            results.write(line)
        project.stop()


def try_all(projects):
    with ThreadPoolExecutor(AT_ONCE) as pool:
        list(pool.map(try_one, (one for one in projects if not one.situation.is_alone)))
    for project in (one for one in projects if one.situation.is_alone):
        try_one(project)


def main(place, seed, *chosen):
    """Try each situation once. The seed chooses pools and settings; the next swaps the brokers."""
    names = list(chosen or SITUATIONS)
    if place == "dev":
        random.Random(seed).shuffle(names)
        numbers = {name: list(SITUATIONS).index(name) for name in names}
        try_all([Project(seed, at, name, BROKERS[(at + int(seed)) % 2]) for name, at in numbers.items()])
        return
    kind = deployed.Developed if place == "watched_dev" else deployed.Deployed
    for first in range(0, len(names), AT_ONCE):
        # The last round is filled up, so that no application leaves the stack.
        batch = enumerate([*names[first:], *["an_idle_night"] * AT_ONCE][:AT_ONCE])
        projects = [kind(seed, at, name, BROKERS[int(seed) % 2]) for at, name in batch]
        deployed.up(projects, has_watcher=place != "up")
        try_all(projects)


if __name__ == "__main__":
    main(*sys.argv[1:])
