"""Starts and stops Homebrew's formulae by `brew services`, which manages their property lists itself."""

from __future__ import annotations

import json
import os
import subprocess
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ..host import processes
from ..host.layout import HERE
from ..packages import brew
from . import launchctl
from .control import SupervisorError
from .description import CONTROL, InvalidService, Service

# {formula: (program that keeps running after the formula was stopped, program that may still need it)}.
LEFTOVERS = {"rabbitmq": ("epmd", "beam.smp")}
SECONDS = 120  # for one call of brew
# Where `sudo brew services` puts the property lists of daemons, which run as root.
DAEMONS = "Library/LaunchDaemons"


@dataclass(frozen=True)
class Job:
    """A job of launchd: its label, and the property list that launchd loads at login; "" for none."""

    label: str = ""
    plist: str = ""


# Homebrew's last answer for each formula.
_answered: dict[str, Job] = {}


def job(formula: str) -> Job:
    """The launchd job by which Homebrew runs a formula; an empty Job when the formula is neither installed
    nor registered. Raises SupervisorError.

    Homebrew chooses the label: `homebrew.mxcl.redis` at first, `sh.brew.redis` since Homebrew 7, and a job
    keeps its label until it is restarted. brew takes a second to answer, so it is asked only when no process
    runs under the label of its last answer, or of the property list in the keg.
    """
    keg = Path(HERE.prefix, "opt", formula)
    poured = [Job(path.stem, f"{HERE.agents}/{path.name}") for path in keg.glob("*.plist")]
    for known in filter(None, (_answered.get(formula), *poured)):
        if launchctl.pid(known.label):
            return known
    if not keg.exists() and not any(Path(HERE.agents).glob(f"*brew*.{formula}.plist")):
        return Job()
    _answered[formula] = _ask(formula)
    return _answered[formula]


def _ask(formula: str) -> Job:
    output = _services("info", formula, "--json")
    try:
        # Warnings may stand before and after the document.
        (info,), _ = json.JSONDecoder().raw_decode(output, f"\n{output}".index("\n["))
        # For a formula that does not start at login, `file` is the one in the keg.
        return Job(info["service_name"], f"{HERE.agents}/{Path(info['file']).name}")
    except (ValueError, KeyError, TypeError):
        command = f"brew services info {formula} --json"
        raise SupervisorError(f"`{command}` names no job: {output.strip()[:200]!r}", command) from None


def daemons(formula: str, root: Path = Path("/")) -> list[Path]:
    """The property lists by which `sudo brew services` runs a formula, or a version of it, as root."""
    return sorted((root / DAEMONS).glob(f"*brew*.{formula}*.plist"))


def environment_path(service: Service) -> str:
    """The file from which `brew services` reads environment variables for a formula."""
    configured = os.environ.get("XDG_CONFIG_HOME")
    folder = f"{configured}/homebrew" if configured else f"{HERE.user_home}/.homebrew"
    return f"{folder}/services/{service.formula}.env"


def files(service: Service) -> dict[str, str]:
    """{path: text} of the file with a formula's environment variables, if it has any. Raises InvalidService.

    Everything else stays as the formula has it, since brew rewrites the property list at each start.
    """
    for key, value in service.environment.items():
        if CONTROL.search(value):
            raise InvalidService(service.name, f"`environment.{key}` of a formula must be one plain line")
    lines = [f"{key}={value}\n" for key, value in service.environment.items()]
    return {environment_path(service): "".join(lines)} if lines else {}


def start(service: Service) -> None:
    """Start a formula that is not loaded. Raises SupervisorError."""
    _services("start", service.formula)


def stop(service: Service) -> None:
    """Stop a formula, delete its property list, and end its leftover processes. Raises SupervisorError."""
    label = job(service.formula).label
    _end(label, service.stop_timeout)
    _services("stop", service.formula, seconds=service.stop_timeout + SECONDS)
    domain, _ = launchctl.find(label)
    if domain:
        # brew prints a warning only.
        hint = f"launchctl print {domain}/{label}"
        raise SupervisorError(f"`brew services stop {service.formula}` has not stopped it", hint)
    end_leftovers(service)


def _end(label: str, seconds: float) -> None:
    """End the process of the launchd job `label` and wait up to `seconds` for it, since launchd itself would
    kill it after 5 seconds.
    """
    pid = launchctl.pid(label)
    for process in processes.running():
        if process.pid == pid:
            with suppress(TimeoutError):  # `brew services stop` follows in any case
                processes.end(process, seconds)


def end_leftovers(service: Service) -> None:
    """End processes that a stopped formula leaves running, unless another program needs them."""
    name, user = LEFTOVERS.get(service.formula, ("", ""))
    if not name:
        return
    running = [process for process in processes.running() if process.name in (name, user)]
    if any(process.name == user for process in running):
        return
    for process in running:
        try:
            processes.end(process)
        except (TimeoutError, PermissionError) as error:
            raise SupervisorError(f"`{name}` does not exit: {error}", f"kill {process.pid}") from None


def _services(action: str, formula: str, *options: str, seconds: float = SECONDS) -> str:
    words = ["services", action, formula, *options]
    hint = f"brew services info {formula}"
    try:
        done = brew.run(*words, domain=launchctl.domains()[0], seconds=seconds)
    except OSError as error:
        raise SupervisorError(
            f"Homebrew is not at `{HERE.prefix}`: {error.strerror}", "brew doctor"
        ) from None
    except subprocess.TimeoutExpired as slow:
        raise SupervisorError(
            f"`brew {' '.join(words)}` did not finish within {slow.timeout:g} s", hint
        ) from None
    if done.returncode:
        lines = [line for line in done.stdout.splitlines() if line.strip()]
        said = next((line for line in lines if line.startswith("Error")), lines[-1] if lines else "")
        raise SupervisorError(f"`brew {' '.join(words)}` failed: {said.removeprefix('Error: ')}", hint)
    return done.stdout
