"""`brew services` of the stand-in, after Homebrew's services/cli.rb and formula_wrapper.rb."""

from __future__ import annotations

import json
import os
import plistlib
import pwd
import stat
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from tests.macos.standins.kegs import OPT, Refusal, installed, keg_of, labels
else:
    from kegs import OPT, Refusal, installed, keg_of, labels

AGENTS = Path.home() / "Library" / "LaunchAgents"


def domain() -> str:
    """gui/UID; over ssh without owning the screen, user/UID."""
    console = Path("/dev/console")
    if os.environ.get("SSH_TTY") and not (console.exists() and console.stat().st_uid == os.getuid()):
        return f"user/{os.getuid()}"
    return f"gui/{os.getuid()}"


def launchctl(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["launchctl", *words], capture_output=True, text=True, check=False)


def loaded(name: str) -> dict[str, tuple[str, str]]:
    """{label: (domain, what launchd says of it)} of the formula's loaded jobs."""
    found = {}
    for label in labels(name):
        for one in dict.fromkeys([domain(), f"gui/{os.getuid()}", f"user/{os.getuid()}"]):
            done = launchctl("print", f"{one}/{label}")
            if done.returncode == 0:
                found[label] = one, done.stdout
                break
    return found


def active(name: str) -> tuple[str, str]:
    """The label of the job that has a process, else of a loaded one, else today's; and launchd's text."""
    jobs = [(label, text) for label, (_, text) in loaded(name).items()]
    return next((job for job in jobs if fact(job[1], "pid")), jobs[0] if jobs else (labels(name)[0], ""))


def fact(text: str, key: str) -> str:
    return next(
        (line.partition(" = ")[2] for line in text.splitlines() if line.startswith(f"\t{key} = ")), ""
    )


def in_keg(name: str) -> Path:
    """The keg's property list, which keeps the label of the time when the keg was poured."""
    return OPT / name / next(keg_of(name).glob("*.plist")).name


def remove_files(name: str) -> None:
    for label in labels(name):
        (AGENTS / f"{label}.plist").unlink(missing_ok=True)


def start(name: str) -> None:
    label, (running, text) = labels(name)[0], active(name)
    if running != label:
        print(f"Service `{name}` is already loaded as `{running}`; a service label migration is pending.")
        return
    if fact(text, "pid"):
        print(f"Service `{name}` already started, use `brew services restart {name}` to restart.")
        return
    job = plistlib.loads(in_keg(name).read_bytes()) | {"Label": label}
    more = Path.home() / ".homebrew/services" / f"{name}.env"
    if more.is_file() and not more.stat().st_mode & (stat.S_IWGRP | stat.S_IWOTH):
        pairs = dict(line.split("=", 1) for line in more.read_text().splitlines() if "=" in line)
        job["EnvironmentVariables"] = job.get("EnvironmentVariables", {}) | pairs
    for key in ("StandardOutPath", "StandardErrorPath"):
        Path(job[key]).parent.mkdir(parents=True, exist_ok=True)
    remove_files(name)
    AGENTS.mkdir(parents=True, exist_ok=True)
    path = AGENTS / f"{label}.plist"
    path.write_bytes(plistlib.dumps(job))
    path.chmod(0o644)
    for words in (("enable", f"{domain()}/{label}"), ("bootstrap", domain(), str(path))):
        done = launchctl(*words)
        if done.returncode:
            raise Refusal(
                f"Failure while executing; `/bin/launchctl {' '.join(words)}` exited with {done.returncode}."
            )
    print(f"==> Successfully started `{name}` (label: {label})")


def stop(name: str) -> None:
    jobs = loaded(name)
    if not jobs:
        remove_files(name)
        print(f"Warning: Service `{name}` is not started.", file=sys.stderr)
        return
    print(f"Stopping `{name}`... (might take a while)")
    while left := loaded(name):
        for label, (where, _) in left.items():
            launchctl("bootout", f"{where}/{label}")  # it waits a moment for the job's end
    remove_files(name)
    print(f"==> Successfully stopped `{name}` (label: {', '.join(jobs)})")


def info(name: str) -> dict[str, Any]:
    label, text = active(name)
    pid, code = fact(text, "pid"), fact(text, "last exit code")
    job = plistlib.loads((keg_of(name) / in_keg(name).name).read_bytes())
    files = [path for one in (label, *labels(name)) if (path := AGENTS / f"{one}.plist").exists()]
    return {
        "name": name,
        "service_name": label,
        "running": bool(pid),
        "loaded": bool(text),
        "schedulable": False,
        "pid": int(pid) if pid else None,
        "exit_code": int(code) if code.isdecimal() else None,
        "user": pwd.getpwuid(os.getuid()).pw_name if files else None,
        "status": "started" if pid else "none" if not text else "stopped" if code == "0" else "error",
        "file": str(files[0] if files else in_keg(name)),
        "registered": bool(files),
        "loaded_file": fact(text, "path") or None,
        "log_path": job.get("StandardOutPath"),
        "error_log_path": job.get("StandardErrorPath"),
    }


def services(words: list[str]) -> None:
    verb, names = words[0], [word for word in words[1:] if not word.startswith("-")]
    for name in names:
        if name not in installed():
            raise Refusal(f"Formula `{name}` is not installed.")
    if verb == "info":
        print(json.dumps([info(name) for name in names], indent=2))
        return
    for name in names:
        if verb in ("stop", "restart"):
            stop(name)
        if verb in ("start", "restart"):
            start(name)
