"""Runs one project of the catalogue in a test host, typed and by `dev`, and prints what happened as JSON.

Arguments: the project's folder, the command `rabbitry`, and the ways to end the processes. With `report` in
their place it prints what a task of the typed worker reports, and leaves the project ready for `init`.
"""

import json
import os
import pty
import re
import shlex
import shutil
import sys
import tomllib
from contextlib import suppress
from pathlib import Path

from celery import Celery
from wait import wait_until

HERE, SHOP = Path(__file__).parent, Path.home() / "shop"
SEEN = SHOP / "seen"
SECONDS = 240


class Terminal:
    """A command on a terminal of its own, in the project's folder with its environment activated."""

    def __init__(self, line, variables):
        activated = {"VIRTUAL_ENV": sys.prefix, "PATH": f"{sys.prefix}/bin:{os.environ['PATH']}"}
        activated["COLUMNS"] = "1000"  # no sentence is wrapped
        self.heard, self.is_open = b"", True
        self.pid, self.descriptor = pty.fork()
        if not self.pid:
            os.chdir(SHOP)
            os.execve("/bin/bash", ["bash", "--norc", "-c", line], {**os.environ, **activated, **variables})
        os.set_blocking(self.descriptor, False)

    @property
    def text(self):
        with suppress(OSError):
            while self.is_open and (more := os.read(self.descriptor, 65536)):
                self.heard += more
        return re.sub(r"\x1b\[[\d;?]*\w|\r", "", self.heard.decode(errors="replace"))

    def until(self, condition, what):
        def holds():
            text = self.text
            assert condition(), text[-5000:]
            return True

        wait_until(holds, SECONDS, what, every=0.05)

    def shows(self, pattern, times=1):
        self.until(lambda: len(re.findall(pattern, self.text)) >= times, pattern)

    def end(self, how):
        if how != "closed":
            os.write(self.descriptor, b"\x03")
            self.until(lambda: not processes_in_project(), "no process is left")
        self.is_open = False
        os.close(self.descriptor)
        self.until(lambda: not processes_in_project(), "no process is left")
        os.waitpid(self.pid, 0)


def processes_in_project():
    found = []
    for link in Path("/proc").glob("[0-9]*/cwd"):
        with suppress(OSError):
            found += [link] if link.readlink().is_relative_to(SHOP) else []
    return found


def lay_out(project):
    """Put the project into the one folder that `dev` knows, as if `dev` had never run it."""
    SHOP.mkdir(exist_ok=True)
    for path in SHOP.iterdir():
        if path.name != ".rabbitry":
            shutil.rmtree(path) if path.is_dir() else path.unlink()
    shutil.copytree(project, SHOP, dirs_exist_ok=True)
    for name in ("probe.py", "wait.py"):
        shutil.copy(HERE / name, SHOP)
    for known in Path.home().glob(".local/share/rabbitry/**/client/*/broker.json"):
        known.unlink()
    forget()


def forget():
    shutil.rmtree(SEEN, ignore_errors=True)
    SEEN.mkdir()


def views():
    return {path.name: json.loads(path.read_text()) for path in SEEN.glob("process-*")}


def survivors(terminal, how):
    """End the worker of the queue `celery` while one task runs and one is prefetched; which are not lost."""
    with Celery(broker=views()["process-celery"]["broker"]) as app:
        app.send_task("mark", ["running", True])
        terminal.until((SEEN / "begun-running").exists, "a task runs")
        app.send_task("mark", ["prefetched"])
        terminal.until((SEEN / "received-prefetched").exists, "a task is prefetched")
        if how == "save":
            starts = terminal.text.count("takes tasks")
            with (SHOP / "shop.py").open("a") as file:
                file.write("# saved\n")
            terminal.shows("takes tasks", starts + 1)
        terminal.end(how)
        found = [name for name in ("running", "prefetched") if (SEEN / f"ended-{name}").exists()]
        with app.connection_for_write() as connection:
            is_back = connection.default_channel.queue_purge("celery")
    return sorted({*found, *(["prefetched"] if is_back else [])})


def in_shell(line, variables):
    # The developer's shell outlives the command; else the kernel would hang up on what is left of it.
    terminal = Terminal(f"trap : INT; bash --norc -c {shlex.quote(line)}; cd /; read", variables)
    terminal.until(views, f"`{line}` has started")
    return terminal


def typed(lines, variables):
    """Type each line by itself, as on a machine of its own, and end it by Ctrl-C."""
    seen, survived = {}, []
    for line in lines:
        forget()
        terminal = in_shell(line, variables)
        seen |= views()
        if "process-celery" in views():
            survived = survivors(terminal, "ctrl-c")
        else:
            terminal.end("ctrl-c")
    return {"views": seen, "survived": survived}


def under_dev(command, variables, names, endings, says):
    result = {"survived": {}, "screens": []}
    for how in endings:
        forget()
        terminal = Terminal(command, variables)
        terminal.shows("takes tasks")
        terminal.until(lambda: views().keys() == names, f"{names} have started")
        if "process-web" in names:
            terminal.shows("` is at ")
        # `dev` says some of these only after the workers are ready, and a save would come first.
        for pattern in says if how == endings[0] else ():
            terminal.shows(pattern)
        result.setdefault("views", views())
        result.setdefault("imports", len(list(SEEN.glob("import-*"))))
        result["survived"][how] = survivors(terminal, how)
        result["screens"].append(terminal.text)
    return result


def refused(command, variables):
    terminal = Terminal(command, variables)
    terminal.shows("waiting for the next save|takes tasks")
    screen = terminal.text
    terminal.end("ctrl-c")
    return {"screens": [screen], "views": views()}


def reported(project, line, case):
    """Type the worker's line, and return the report of a task."""

    def lay_out_with_requirements():
        lay_out(project)
        # If probe.py named `.env`, each project would seem to load it.
        with suppress(FileNotFoundError):
            shutil.copy(SHOP / ".env", SHOP / "variables.txt")
        if not (listing := SHOP / "requirements.txt").exists():
            listing.write_text("\n".join(["celery[redis]", *case.get("packages", [])]))

    lay_out_with_requirements()
    terminal = in_shell(line, case.get("shell", {}) | case.get("exported", {}))
    with Celery(broker=views()["process-celery"]["broker"]) as app:
        app.send_task("report")
    terminal.until((SEEN / "report").exists, "a task has reported")
    found = json.loads((SEEN / "report").read_text())
    terminal.end("ctrl-c")
    lay_out_with_requirements()
    SEEN.rmdir()
    return found


def main(project, rabbitry, *endings):
    lay_out(Path(project))
    case = tomllib.loads((SHOP / "case.toml").read_text())
    command, variables = f"exec {rabbitry} dev", case.get("shell", {})
    if "refused" in case:
        return {"dev": refused(command, variables)}
    lines = case.get("typed") or re.findall(r"(?m)^\w+: (.*)", (SHOP / "Procfile").read_text())
    if endings == ("report",):
        return reported(Path(project), lines[0], case)
    alone = typed(lines, variables)
    dev = under_dev(command, variables, alone["views"].keys(), endings, case.get("says", []))
    return {"typed": alone, "dev": dev}


if __name__ == "__main__":
    print(json.dumps(main(*sys.argv[1:])))
