"""Measures the processor time of `up` and `deploy` for a small and a large project, beside git and rsync."""

from __future__ import annotations

import statistics

from tests.support.checkout import CLONE, ENVIRONMENT, Checkout

SIZES, DEADLINE = (300, 30_000), 900
# Files of 2 KB, a hundred in a folder; each tenth is a module.
GROW = """\
import pathlib, random, sys

for number in range(int(sys.argv[1])):
    path = pathlib.Path(f"parts/{number // 100}/part{number}.{'css' if number % 10 else 'py'}")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"TEXT = '{random.Random(number).randbytes(1000).hex()}'")
"""
COMMIT = "git add -A && git -c user.name=Bench -c user.email=bench@localhost -c gc.auto=0 commit -qm change"
# du counts a file under its first name, so the last two lines have what the newest release adds.
ADDED = (
    "cd /opt/rabbitry; new=$(basename $(readlink current)); "
    "du -sk $(ls -d releases/* | grep -v $new) releases/$new repair/release-$new | tail -2 | cut -f1"
)


def measure(checkout: Checkout, project: str, repeat: int) -> dict[str, list[float]]:
    """{title: the median for each of SIZES} on a stack that runs the folder `project`."""
    host, found = checkout.host, dict[str, list[float]]()

    def run(line: str, cwd: str = project) -> str:
        return host.run(["bash", "-c", line], cwd=cwd, env=ENVIRONMENT, seconds=DEADLINE).out

    def timed(title: str, command: str, before: str = "true") -> None:
        line = f"({before}) && TIMEFORMAT='%U %S' && cd {CLONE} && {{ time {command}; }} 2>&1"
        runs = [sum(map(float, run(line).split()[-2:])) for _ in range(repeat)]
        found.setdefault(f"{title}, s", []).append(statistics.median(runs))

    run("apt-get update -q && apt-get install -qy rsync && git init -q")
    for size in SIZES:
        host.run(["python3", "-", str(size)], stdin=GROW, cwd=project, seconds=DEADLINE)
        run(f"{COMMIT} && rsync -a --exclude .git . /srv/copy")
        run("./inv up && ./inv up", CLONE)
        timed("./inv up, nothing changed", "./inv up")
        timed("./inv deploy, one line changed", "./inv deploy", f"echo '#' >>tasks.py && {COMMIT}")
        timed("git status", f"git -C {project} status")
        copy = f"rsync -a --exclude .git --link-dest /srv/copy {project}/ /srv/further"
        timed("rsync --link-dest", copy, "rm -rf /srv/further")
        found.setdefault("a further release, MB", []).append(sum(map(int, run(ADDED).split())) / 1024)
    return found


def table(found: dict[str, list[float]]) -> str:
    """The figures side by side, for people."""
    lines = [f"{'processor time, with files:':<34} {SIZES[0]:>8,} {SIZES[1]:>8,} {'ratio':>6}"]
    for title, (small, large) in found.items():
        lines.append(f"{title:<34} {small:>8.2f} {large:>8.2f} {large / max(small, 0.001):>6.1f}")
    return "\n".join([*lines, "wanted: at most 1.5 for `up`, and 2 for `deploy`"])
