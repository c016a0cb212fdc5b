"""The script `inv` on a copy of the checkout, with a stand-in for Python that notes what it was asked."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from rabbitry.stack.environment import ROOT

TOOLS = ("sh", "dirname", "id", "cksum", "readlink", "cat", "sed", "mkdir", "rm", "ln", "cp", "grep")

# Answers as Python would; `-m venv …` leaves itself and a uv behind, everything is noted in $NOTES.
PYTHON = f"""#!/bin/sh
case "$*" in
  *version_info*) echo "${{VERSION:-3.12}}" ;;
  *Darwin*) exit "${{INTEL:-0}}" ;;
  *ensurepip*) echo carried/pip; exit "${{NO_VENV:-0}}" ;;
  *fcntl*) exec {sys.executable} "$@" ;;
  "-m venv --without-pip "*)
    echo "venv" >>"$NOTES"
    [ -z "${{GATE-}}" ] || cat "$GATE" >/dev/null
    mkdir -p "$4/bin" && cp "$0" "$4/bin/python" && cp "$0" "$4/bin/uv" ;;
  "-m rabbitry.controller.fetch "*) shift 2; exec "$@" ;;
  "-m compileall"* | "-c import "*) ;;
  "carried/pip"*) echo "pip $*" >>"$NOTES"; exit "${{PIP_FAILS:-0}}" ;;
  "-q pip install"*)
    echo "uv $*${{UV_NO_CACHE:+ without the cache}}" >>"$NOTES"
    exit "${{UV_FAILS:-0}}" ;;
  *) echo "verb ${{*##*/}}${{PYTHONHOME-}}${{PYTHONPATH-}}" ;;
esac
"""
# Knows the package $OFFERED.
APT_CACHE = '#!/bin/sh\n[ "$2" = "$OFFERED" ] && echo "Version: 1" || exit 100\n'
SUDO = "" if os.geteuid() == 0 else "sudo "
UV = "curl -LsSf https://astral.sh/uv/install.sh | sh && ~/.local/bin/uv python install 3.14"


class Checkout:
    """A copy of what `inv` needs, and a PATH that has nothing but the tools that it may use."""

    def __init__(self, root: Path, bin: Path) -> None:
        self.root, self.bin, self.notes = root, bin, root.parent / "notes"
        (root / ".config").mkdir(parents=True)
        # Homebrew's folder is one of the test's, so that a Mac's own does not count.
        self.homebrew = root.parent / "homebrew"
        script = (ROOT / "inv").read_text(encoding="utf-8").replace("/opt/homebrew/bin", str(self.homebrew))
        self.system = root.parent / "system"
        script = script.replace("/usr/bin:/bin", str(self.system))
        (root / "inv").write_text(script, encoding="utf-8")
        (root / "inv").chmod(0o755)
        for name in ("requirements-run.txt", "requirements-dev.txt"):
            shutil.copy(ROOT / ".config" / name, root / ".config")
        bin.mkdir()
        for tool in TOOLS:
            (bin / tool).symlink_to(shutil.which(tool) or "/usr/bin/true")
        self.give("python3", PYTHON)
        self.give("uname", "#!/bin/sh\necho Linux\n")

    def give(self, name: str, text: str) -> None:
        """Put a program on the PATH, or at the absolute path `name`."""
        (self.bin / name).parent.mkdir(parents=True, exist_ok=True)
        (self.bin / name).write_text(text, encoding="utf-8")
        (self.bin / name).chmod(0o755)

    def start(self, *words: str, program: Path | None = None, **variables: str) -> subprocess.Popen[str]:
        environment = {"PATH": str(self.bin), "NOTES": str(self.notes), **variables}
        pipe = subprocess.PIPE
        return subprocess.Popen(
            [program or self.root / "inv", *words],
            env=environment,
            cwd="/",
            stdout=pipe,
            stderr=pipe,
            encoding="utf-8",
        )

    def run(self, *words: str, **variables: str) -> tuple[int, str, str]:
        process = self.start(*words, **variables)
        out, err = process.communicate(timeout=30)
        return process.returncode, out.strip(), err.strip()

    def noted(self) -> list[str]:
        """What was done since it was last asked."""
        text = self.notes.read_text(encoding="utf-8") if self.notes.exists() else ""
        self.notes.unlink(missing_ok=True)
        return text.splitlines()


@pytest.fixture
def checkout(tmp_path: Path) -> Checkout:
    return Checkout(tmp_path / "my checkout", tmp_path / "bin")


def test_nobody_else_may_write_what_root_runs_later(checkout: Checkout) -> None:
    environment = {"PATH": str(checkout.bin), "NOTES": str(checkout.notes)}
    subprocess.run([checkout.root / "inv", "up"], env=environment, umask=0, check=True, capture_output=True)
    made = [checkout.root / ".venv", checkout.root / ".venv/bin/uv", checkout.root / ".venv/run.stamp"]
    assert [path for path in made if path.stat().st_mode & 0o022] == []


def test_the_first_run_prepares_and_the_second_is_silent(
    checkout: Checkout, record_property: Callable[[str, object], None]
) -> None:
    code, out, err = checkout.run("up", "--check")
    assert (code, out, err) == (0, "verb tasks.py up --check", f"Preparing {checkout.root}/.venv, once")
    kinds = [note.split()[0] for note in checkout.noted()]
    assert kinds == ["venv", "pip", "uv"]
    began = time.monotonic()
    assert checkout.run("up") == (0, "verb tasks.py up", "")
    record_property("seconds of inv itself when nothing is to do", round(time.monotonic() - began, 3))
    assert checkout.noted() == []


def test_only_the_pinned_uv_with_its_hashes_is_fetched_first(checkout: Checkout) -> None:
    checkout.run()
    lines = (checkout.root / ".venv" / "uv.txt").read_text(encoding="utf-8").splitlines()
    assert lines[0].startswith("uv==") and all("--hash=sha256:" in line for line in lines[1:-1])
    assert "--require-hashes --only-binary :all:" in checkout.noted()[1]


def test_the_callers_python_is_not_ours(checkout: Checkout) -> None:
    assert checkout.run("up", PYTHONHOME="/usr", PYTHONPATH="/srv/shop")[1] == "verb tasks.py up"


def test_without_a_command_the_commands_are_listed(checkout: Checkout) -> None:
    assert checkout.run()[1] == "verb tasks.py --help"


def test_it_works_through_links_and_hints_name_the_link(checkout: Checkout, tmp_path: Path) -> None:
    checkout.give("python3", PYTHON.replace('echo "verb ', 'echo "$RABBITRY_TYPED '))
    (tmp_path / "between").symlink_to("my checkout/inv")
    (checkout.bin / "stack").symlink_to("../between")
    assert checkout.run("status", program=checkout.bin / "stack")[:2] == (0, "stack tasks.py status")
    assert (checkout.root / ".venv").is_dir() and not [*checkout.bin.glob(".*"), *tmp_path.glob(".*")]


def test_the_collection_is_linked(checkout: Checkout) -> None:
    checkout.run()
    link = checkout.root / ".ansible" / "collections" / "ansible_collections" / "rabbitry" / "stack"
    assert link.resolve() == checkout.root.resolve()
    link.unlink()
    checkout.run()
    assert link.resolve() == checkout.root.resolve()


def test_developers_tools_come_on_top_when_asked_for(checkout: Checkout) -> None:
    checkout.run("up")
    checkout.noted()
    checkout.run("lint")
    (uv,) = checkout.noted()
    assert "-r .config/requirements-dev.txt" in uv
    for verb in ("up", "test", "lint"):
        checkout.run(verb)
    assert checkout.noted() == []


def test_developers_tools_stay_when_a_lock_changes(checkout: Checkout) -> None:
    checkout.run("lint")
    with (checkout.root / ".config/requirements-run.txt").open("a") as lock:
        lock.write("# new\n")
    checkout.run("render")
    assert "-r .config/requirements-dev.txt" in checkout.noted()[-1]
    checkout.run("lint")
    assert checkout.noted() == []


@pytest.mark.parametrize("change", ["lock", "place", "script"])
def test_what_the_environment_was_made_from_is_remembered(
    checkout: Checkout, change: str, tmp_path: Path
) -> None:
    checkout.run()
    checkout.noted()
    if change == "place":
        checkout.root = checkout.root.rename(tmp_path / "moved")
    else:
        path = checkout.root / {"lock": ".config/requirements-run.txt", "script": "inv"}[change]
        path.write_text(path.read_text(encoding="utf-8") + "# new\n", encoding="utf-8")
    assert checkout.run()[0] == 0
    assert [note.split()[0] for note in checkout.noted()] == ["venv", "pip", "uv"]


@pytest.mark.parametrize("step", ["PIP_FAILS", "UV_FAILS"])
def test_an_interrupted_first_run_is_repaired_by_the_next(checkout: Checkout, step: str) -> None:
    code, out, _ = checkout.run(**{step: "1"})
    assert (code, out) == (1, "")
    checkout.noted()
    assert checkout.run()[0] == 0
    assert [note.split()[0] for note in checkout.noted()] == ["venv", "pip", "uv"]


def test_two_at_once_prepare_once(checkout: Checkout, tmp_path: Path) -> None:
    gate = tmp_path / "gate"
    os.mkfifo(gate)
    first = checkout.start("up", GATE=str(gate))
    with gate.open("w", encoding="utf-8"):  # opens when the first one is at work
        second = checkout.start("up", GATE=str(gate))
    assert [process.communicate(timeout=30)[0] for process in (first, second)] == ["verb tasks.py up\n"] * 2
    assert [note.split()[0] for note in checkout.noted()] == ["venv", "pip", "uv"]


def test_a_python_without_venv_is_answered_with_the_package(checkout: Checkout) -> None:
    checkout.give("apt-get", "")
    checkout.give("apt-cache", APT_CACHE)
    code, out, err = checkout.run(NO_VENV="1", OFFERED="python3.12-venv")
    assert (code, out) == (1, "")
    assert err == (
        "error: `python3` cannot make an environment: its module venv or ensurepip is missing\n\n"
        f"hint: {SUDO}apt-get install python3.12-venv"
    )
    assert not (checkout.root / ".venv").exists()


@pytest.mark.parametrize("version", ["3.9", "3.1", "3.16", "4.0"])
def test_a_python_of_another_version_is_named(checkout: Checkout, version: str) -> None:
    code, _, err = checkout.run(VERSION=version)
    assert code == 1
    assert err == f"error: no Python 3.11 to 3.15 was found: `python3` is {version}\n\nhint: {UV}"


@pytest.mark.parametrize("folder", ["bin", "homebrew", "home/.local/bin"])
@pytest.mark.parametrize("version", ["3.9", "3.16"])
def test_the_python_that_a_hint_installs_is_taken(
    checkout: Checkout, tmp_path: Path, folder: str, version: str
) -> None:
    checkout.give("python3", f"#!/bin/sh\necho {version}\n")
    checkout.give(str(tmp_path / folder / "python3.14"), PYTHON)
    assert checkout.run("up", HOME=str(tmp_path / "home"))[:2] == (0, "verb tasks.py up")


@pytest.mark.parametrize(("other", "taken"), [("", "python3"), ("python3.12", "python3.12")])
def test_the_newest_python_is_taken_only_without_another(checkout: Checkout, other: str, taken: str) -> None:
    for name, version in (("python3", "3.15"), (other, "3.12")):
        if name:
            checkout.give(
                name,
                PYTHON.replace('echo "venv"', f'echo "{name}"').replace(
                    "#!/bin/sh", f"#!/bin/sh\nVERSION={version}", 1
                ),
            )
    assert checkout.run("up")[0] == 0 and checkout.noted()[0] == taken


def test_a_python_of_uv_is_called_by_its_own_path(checkout: Checkout, tmp_path: Path) -> None:
    checkout.give("python3", "#!/bin/sh\necho 3.16\n")
    checkout.give(str(tmp_path / "cpython/python3.14"), PYTHON.replace('echo "venv"', 'echo "$0"'))
    (tmp_path / ".local/bin").mkdir(parents=True)
    (tmp_path / ".local/bin/python3.14").symlink_to(tmp_path / "cpython/python3.14")
    checkout.run(HOME=str(tmp_path))
    assert checkout.noted()[0] == str((tmp_path / "cpython/python3.14").resolve())


@pytest.mark.parametrize(
    ("offered", "has_python", "hint"),
    [
        ("python3.13-venv", True, f"{SUDO}apt-get install python3.13-venv"),
        ("python3.16-venv", True, UV),
        ("", False, f"{SUDO}apt-get update && {SUDO}apt-get install python3-venv"),
    ],
)
def test_apt_is_named_only_where_it_has_a_python_that_works(
    checkout: Checkout, offered: str, has_python: bool, hint: str
) -> None:
    checkout.give("apt-get", "")
    checkout.give("apt-cache", APT_CACHE)
    if not has_python:
        (checkout.bin / "python3").unlink()
    assert checkout.run(VERSION="3.16", OFFERED=offered)[2].endswith(f"\n\nhint: {hint}")


def test_a_fresh_mac_is_told_to_install_homebrew_unless_it_has_it(checkout: Checkout) -> None:
    checkout.give("uname", "#!/bin/sh\necho Darwin\n")
    install = f"{checkout.homebrew}/brew install python@3.14"
    assert checkout.run(VERSION="3.9")[2].endswith(f'/install.sh)" && {install}')
    checkout.give(str(checkout.homebrew / "brew"), "")
    assert checkout.run(VERSION="3.9")[2].endswith(f"hint: {install}")


def test_a_shim_that_does_not_run_is_passed_over(checkout: Checkout) -> None:
    checkout.give("python3", "#!/bin/sh\necho 'pyenv: python3: command not found' >&2; exit 127\n")
    checkout.give("python3.12", PYTHON)
    assert checkout.run("up")[:2] == (0, "verb tasks.py up")


def test_a_python_for_intel_macs_is_passed_over_and_named(checkout: Checkout) -> None:
    checkout.give("python3", PYTHON.replace("${INTEL:-0}", "1"))
    code, _, err = checkout.run("up")
    assert code == 1
    assert err.startswith(
        "error: `python3` is for Intel Macs, for which packages are not built any more: Apple"
    )
    checkout.give("python3.14", PYTHON)
    assert checkout.run("up")[:2] == (0, "verb tasks.py up")


@pytest.mark.parametrize("taken_over", ["", "pip", "rabbitry"])
def test_a_users_environment_stays_as_it_is(checkout: Checkout, taken_over: str) -> None:
    if taken_over:
        checkout.run()
    checkout.give(str(checkout.root / ".venv/bin" / (taken_over or "python")), "mine")

    def state():
        return {path: path.stat().st_mtime_ns for path in (checkout.root / ".venv").rglob("*")}

    before = state()
    said = f"Preparing {checkout.root}/.ansible/venv, once; your .venv stays as it is"
    assert checkout.run("test") == (0, "verb tasks.py test", said)
    assert checkout.run("up") == (0, "verb tasks.py up", "")
    assert state() == before


def test_a_link_to_a_users_environment_stays_although_that_is_gone(checkout: Checkout) -> None:
    (checkout.root / ".venv").symlink_to("../gone")
    assert checkout.run()[0] == 0 and (checkout.root / ".venv").is_symlink()


def test_its_tools_are_found_whatever_path_is(checkout: Checkout) -> None:
    checkout.bin.rename(checkout.system)
    assert checkout.run("up")[:2] == (0, "verb tasks.py up")


@pytest.mark.skipif(os.geteuid() == 0, reason="root may write everywhere")
def test_a_checkout_of_somebody_else_is_refused(checkout: Checkout) -> None:
    checkout.root.chmod(0o555)
    code, _, err = checkout.run()
    checkout.root.chmod(0o755)
    assert code == 1 and err.startswith(f"error: `{checkout.root}` cannot be written by ")


def test_only_a_preparation_that_did_not_end_is_repeated_without_the_cache(checkout: Checkout) -> None:
    def uses_cache() -> bool:
        assert checkout.run("up")[0] == 0
        return not checkout.noted()[-1].endswith("without the cache")

    assert uses_cache()
    (checkout.root / ".venv/run.stamp").write_text("")  # as a power cut leaves it
    assert not uses_cache()
    (checkout.root / ".venv/run.stamp").write_text("of an earlier version")
    assert uses_cache()
