"""Finds or installs uv, which builds the virtual environments, and runs it."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from ..host import downloads, files, programs, trees
from ..host.layout import HERE, is_darwin, stable_path
from ..messages.masking import masked
from ..releases.error import DeploymentError
from ..releases.shell_environment import LIBPQ

OLDEST = (3, 11)
DEADLINE = 600
# The last lines of a failed command that the run's log gets.
LOGGED = 200
# uv prints this before an error message.
CROSS = "\N{MULTIPLICATION SIGN}"

# Prints the wheel from which Python's venv takes pip: the distribution's, or else the one that comes with it.
PIP_WHEEL = """
import ensurepip, glob, sysconfig
folders = [sysconfig.get_config_var("WHEEL_PKG_DIR"), ensurepip.__path__[0] + "/_bundled"]
print(*[wheel for folder in folders if folder for wheel in sorted(glob.glob(folder + "/pip-*.whl"))[-1:]][:1])
"""

# (pattern in the output of a failed command, hint); the first pattern that matches counts.
HINTS = (
    (r"ensurepip|No module named venv", "sudo apt-get install --yes python3-venv"),
    (
        r"certificate|UnknownIssuer|SSLError",
        "set celery_app_ca_file to the file of your certificate authority",
    ),
    (
        r"No solution found|unsatisfiable|conflict",
        "loosen the version constraints in the application's requirements",
    ),
    (
        r"hash",
        "the lock file has no hash for the file that this host needs: if it was made for another Python, "
        "set celery_app_python to that version; otherwise regenerate it for this system, with the host's "
        "index",
    ),
    (r"No space left", "df -h /opt"),
    (
        r"Failed to fetch",
        "stack_app_index: https://index.example.org/simple   # an index that has the packages",
    ),
)
# A package of an index whose build has started and failed; its output may contain any of the words above.
UNBUILT = re.compile(r"Failed to build `([\w.-]+)==([^`]+)`(?!.*(?:Failed to fetch|No space left))", re.S)


@dataclass(frozen=True)
class Uv:
    """The path of uv, and the environment variables that it runs with."""

    path: str
    environment: Mapping[str, str] = field(default_factory=dict)

    def run(self, *words: str) -> str:
        """Run `uv words…` and return its output. Raises DeploymentError with its last lines when it fails."""
        return run([self.path, *words], self.environment, f"uv {' '.join(words[:2])}")


def environment(ca_file: str, index: str = "", requirements: str = "") -> dict[str, str]:
    """The environment variables for uv and pip, with this machine's settings for downloads.

    They trust the certificates in `ca_file`, or else the machine's. They install packages from `index`, or
    else from the index that the text `requirements` names, or else from the machine's.
    """
    has_index = re.search(r"^(-i|--index-url)\b", requirements, re.MULTILINE)
    left_out = ("VIRTUAL_ENV", "PYTHONPATH", "PYTHONHOME", *(downloads.INDEXES if has_index else ()))
    variables = {
        name: value for name, value in downloads.for_python_packages().items() if name not in left_out
    }
    variables |= downloads.FOR_UV
    variables |= {"PIP_DISABLE_PIP_VERSION_CHECK": "1", "PIP_NO_INPUT": "1", "LC_ALL": "C.UTF-8"}
    if HERE.prefix:
        # Homebrew does not link the databases' libraries into its prefix, where a build would find them.
        variables["PATH"] = f"{variables.get('PATH', os.defpath)}:{HERE.prefix}/{LIBPQ}"
        variables.setdefault("PKG_CONFIG_PATH", f"{HERE.prefix}/opt/mysql-client/lib/pkgconfig")
    if ca_file:
        variables |= {"SSL_CERT_FILE": ca_file, "PIP_CERT": ca_file}
    if index:
        variables |= {"UV_DEFAULT_INDEX": index, "PIP_INDEX_URL": index}
    return variables


def run(command: list[str], environment: Mapping[str, str], name: str) -> str:
    """Run a command in `/`, where no project's configuration applies, and return its output. Raises
    DeploymentError, which calls the command `name`, when it fails.
    """
    try:
        result = programs.run(command, DEADLINE, env=dict(environment), cwd="/", umask=0o022)
    except subprocess.TimeoutExpired as error:
        raise DeploymentError(f"`{name}` did not finish within {DEADLINE} s") from error
    except OSError as error:
        raise DeploymentError(f"`{command[0]}` cannot be run: {error.strerror}") from error
    if result.returncode:
        output_lines = [line for line in (result.stdout + result.stderr).splitlines() if line.strip()]
        lines: list[str] = masked(output_lines, [environment.get("UV_DEFAULT_INDEX", "")])
        text = "\n".join(lines)
        hint = next((hint for pattern, hint in HINTS if re.search(pattern, text, re.IGNORECASE)), "")
        if unbuilt := UNBUILT.search(text):
            hint = _build_hint(unbuilt[1], unbuilt[2], text)
        errors = [
            line.strip(f"{CROSS} ") for line in lines if line.strip().lower().startswith(("error", CROSS))
        ]
        message = errors[0] if errors else f"status {result.returncode}"
        if downloads.NO_NETWORK.search(text):
            message = f"{downloads.unreachable('the server', environment)}: {message.removeprefix('error: ')}"
            hint = downloads.PROXY_HINT
        raise DeploymentError(f"`{name}` failed: {message}", hint, lines[-LOGGED:])
    return result.stdout


def _build_hint(package: str, version: str, output: str) -> str:
    """What the failed build of a package lacks, or else the ways to do without it."""
    if header := re.search(r"fatal error: '?([\w./+-]+\.h\w*)(?:: No such file|' file not found)", output):
        return f"add the system package that has `{header[1]}` to celery_app_packages"
    return (
        f"uv lock --upgrade-package {package}   # or `poetry update {package}`, or raise its version in the "
        f"requirements: {version} has no wheel for this Python and system. Or set celery_app_python to a "
        "version that it has a wheel for, or remove the package if only an older Python needed it. If it "
        "builds on your machine, add the system packages for that to celery_app_packages"
    )


def find_python(wanted: str) -> tuple[str, str]:
    """Return (path, version such as "3.13") of the Python for an environment.

    `wanted` is a path or a version such as 3.12; with "" it is the system's Python, or else the one that runs
    this code. DeploymentError when none is 3.11 or newer.
    """
    own = getattr(sys, "_base_executable", sys.executable)
    # Apple's Python is too old, and starting it may only open a window that offers to install it.
    candidates = of_version(wanted) if wanted else [own] if is_darwin() else ["/usr/bin/python3", own]
    seen = []
    for path in map(stable_path, candidates):
        version = python_version(path)
        if version >= OLDEST:
            return path, ".".join(map(str, version))
        seen.append(f"`{path}` is {'.'.join(map(str, version))}" if version else f"`{path}` cannot be run")
    needed = ".".join(map(str, OLDEST))
    raise DeploymentError(
        f"Python {needed} or newer is needed: {', '.join(seen)}", "set celery_app_python to the path of one"
    )


def of_version(wanted: str) -> list[str]:
    """The path at which to look for the Python version `wanted`, such as 3.12, as a list of one. If `wanted`
    is a path already, the list has that path.
    """
    if not re.fullmatch(r"3\.\d+", wanted):
        return [wanted]
    name = f"python{wanted}"
    folders = [f"{HERE.prefix}/bin"] if HERE.prefix else ["/usr/bin", "/usr/local/bin"]
    paths = [f"{folder}/{name}" for folder in folders if os.access(f"{folder}/{name}", os.X_OK)]
    return paths[:1] or [programs.find(name) or f"{folders[0]}/{name}"]


def python_version(path: str) -> tuple[int, ...]:
    return sys.version_info[:2] if path == sys.executable else full_version(path)[:2]


def full_version(path: str) -> tuple[int, ...]:
    """The version of an interpreter such as (3, 12, 4); () when it cannot be run."""
    try:
        result = programs.run([path, "-ISc", "import sys; print(*sys.version_info[:3])"], 20)
    except (OSError, subprocess.SubprocessError):
        return ()
    return tuple(int(part) for part in result.stdout.split()) if result.returncode == 0 else ()


def find_uv(wanted: str, home: Path) -> str:
    """Return `wanted` if it is set, else the uv on PATH, else the uv in `home`; "" when there is none."""
    if wanted:
        if not os.access(wanted, os.X_OK):
            raise DeploymentError(
                f"celery_app_uv is `{wanted}`, which is not a program on this host", "command -v uv"
            )
        return wanted
    installed = home / "uv" / "bin" / "uv"
    return programs.find("uv") or (str(installed) if os.access(installed, os.X_OK) else "")


def make_uv(home: Path, python: str, lock: str, environment: Mapping[str, str]) -> str:
    """Install the uv that `lock` pins into `<home>/uv` with Python's venv and pip; returns its path."""
    target = home / "uv"
    unfinished = home / f".uv.{os.getpid()}"
    try:
        # To run pip from its wheel saves the seconds in which venv would install and compile it.
        wheel = run([python, "-Ic", PIP_WHEEL], environment, f"{python} -m venv").strip()
        without = ["--without-pip"] if wheel else []
        run([python, "-m", "venv", *without, str(unfinished)], environment, f"{python} -m venv")
        requirements = unfinished / "uv.lock.txt"
        requirements.write_text(lock, encoding="utf-8")
        pip = [
            f"{unfinished}/bin/python",
            *([f"{wheel}/pip"] if wheel else ["-m", "pip"]),
            "install",
            "--quiet",
        ]
        options = ["--require-hashes", "--no-deps", "--requirement", str(requirements)]
        run([*pip, *options], environment, "pip install uv")
        files.flush_filesystems(unfinished)
        trees.delete(target)
        unfinished.rename(target)
    finally:
        trees.delete(unfinished)
    return str(target / "bin" / "uv")
